about: Acceptors restart between a promise and a late request of a lower ballot
protocol: paxos
nodes: 3
duration: 5s
network: { latency: 1ms..30ms }
faults:
  - crash random every 100ms..300ms for 0s..5ms
workload: { clients: 4, operations: 300, keys: 1 }
seed: 0
