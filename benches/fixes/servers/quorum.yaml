# The scenario of quorum.go.
about: Registers on a majority of three nodes
protocol: servers
nodes: 3
duration: 500ms
config:
  command: "./quorum ${address} ${nodes( ):${address}}"
  ready: { port: 7000 }
  driver: ./driver
  operations: [get, put]
  timeout: 100ms
  recovery: 2s
network: { latency: 1ms..10ms }
disk: { sync: 1ms..2ms }
workload: { clients: 3, keys: 1, think: 0ms..40ms, timeout: 400ms, roam: 0.5 }
