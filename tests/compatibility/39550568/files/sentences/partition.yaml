protocol: raft
nodes: 5
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - partition n1,n2 from n3,n4,n5 at 500ms for 300ms
  - partition bridge at 1s for 300ms
  - partition n1,n2 | n3 | n4,n5 at 1500ms for 300ms
  - partition leader from others at 2200ms for 300ms
  - split n4,n5 from others at 2600ms for 200ms
