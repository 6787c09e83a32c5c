protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - plant vote-not-persisted at 800ms
  - plant nothing at 1200ms
  - crash leader at 1500ms for 400ms
  - plant vote-not-persisted at 2200ms
  - isolate leader at 2400ms for 500ms
