# yaml-language-server: $schema=./scenario.schema.json
about: A cluster runs raft; some messages are lost, and one node crashes every few seconds
protocol: raft
nodes: 3
network: { latency: 1ms..10ms, loss: 0.01 }
disk: { sync: 1ms }
faults:
  - crash random every 1s..3s for 100ms..1s
workload: { clients: 4, keys: 4, mix: { append: 1, cas: 1, delete: 1, get: 1, put: 1 }, operations: 1000000 }
duration: 10s
expect: { holds: [all], reaches: [Applied] }
