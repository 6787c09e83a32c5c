protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - hold n1 from n2,n3 at 500ms for 300ms
  - hold majority-minority at 1500ms for 300ms
