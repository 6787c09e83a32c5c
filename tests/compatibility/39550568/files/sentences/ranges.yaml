protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash n1 at 500ms..900ms for 100ms..300ms
  - isolate n2 at 1300ms..1600ms for 200ms
  - pause n3 from 2s to 2300ms
