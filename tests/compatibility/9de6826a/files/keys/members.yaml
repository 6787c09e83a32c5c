protocol: raft
nodes: 3
duration: 3s
faults:
  - join n4 at 500ms
  - leave leader at 1500ms
