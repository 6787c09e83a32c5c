protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - loss 40% at 500ms
  - loss 10% at 1200ms
  - loss 0% at 2s
