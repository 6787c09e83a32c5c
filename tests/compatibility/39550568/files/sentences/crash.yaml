protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash leader at 600ms for 400ms
  - n2 crashes at 1200ms until 1500ms
  - at 1700ms crash n3 for 100ms
  - crash n1 at 2200ms forever
