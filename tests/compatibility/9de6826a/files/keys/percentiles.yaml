protocol: raft
nodes: 3
duration: 2s
network:
  latency: { p50: 400us, p99: 3ms, max: 20ms }
workload: { think: 20ms }
