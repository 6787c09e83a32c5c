protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - join n4 at 600ms
  - leave n2 at 1800ms
