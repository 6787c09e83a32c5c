# The scenario of chain.c.
about: Chain replication on three nodes
protocol: servers
nodes: 3
duration: 500ms
config:
  command: "./chain ${number} ${nodes( ):${address}}"
  driver: ./driver
  operations: [get, put, append]
  timeout: 100ms
  recovery: 2s
network: { latency: 1ms..3ms }
disk: { sync: 1ms..2ms }
workload: { clients: 3, keys: 2, think: 0ms..40ms, timeout: 400ms, roam: 0.5, mix: { get: 3, append: 2, put: 1 } }
