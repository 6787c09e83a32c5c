protocol: raft
nodes: 5
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash follower at 600ms for 200ms
  - pause random at 1100ms for 200ms
  - crash minority at 1600ms for 200ms
  - crash n1 and n2 at 2100ms for 100ms
  - crash all at 2500ms for 100ms
