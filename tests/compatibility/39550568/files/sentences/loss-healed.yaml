protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - loss 30% at 500ms
  - heal at 1500ms
