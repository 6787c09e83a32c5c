protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
disk: { sync: 1ms }
faults:
  - slow n1 50ms at 500ms for 400ms
  - disk-slow n2 50ms at 1100ms for 400ms
  - disk-stall n3 at 1700ms for 300ms
  - disk-full n1 at 2200ms for 300ms
