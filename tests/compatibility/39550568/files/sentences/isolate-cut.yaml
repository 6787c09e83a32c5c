protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - isolate leader at 500ms for 300ms
  - cut n1 n3 at 1s for 300ms
  - cut n2->n3 at 1500ms for 300ms
  - cut n1,n2 n3 at 2s for 300ms
  - disconnect n1 at 2500ms for 200ms
