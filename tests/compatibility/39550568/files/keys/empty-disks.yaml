protocol: raft
nodes: 3
duration: 1s
workload: { clients: 1, think: 50ms }
faults:
  - crash: { at: 500ms, target: all, for: 10ms, disk: empty }
