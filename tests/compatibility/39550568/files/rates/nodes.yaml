protocol: raft
nodes: 3
duration: 4s
workload: { clients: 1, think: 50ms }
failures:
  nodes: { mtbf: 2s, mttr: 200ms }
