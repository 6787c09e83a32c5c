protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - isolate n1 at 400ms
  - heal n1 n3 at 700ms
  - heal n1 at 1s
  - partition n2 from n1,n3 at 1400ms
  - heal n2->n1 at 1700ms
  - heal at 2s
