protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - request n1 put k1 5000 at 800ms
  - request n2 get k1 at 1500ms
