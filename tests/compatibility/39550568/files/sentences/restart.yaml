protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash n1 at 500ms
  - restart n1 at 900ms
  - crash n2 at 1300ms
  - n2 recovers at 1700ms
  - crash n1,n3 at 2100ms
  - restart all at 2400ms
