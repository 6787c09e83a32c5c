protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - pause leader at 500ms for 400ms
  - pause n2 at 1200ms
  - resume n2 at 1500ms
  - n3 pauses at 1800ms
  - unpause n3 at 2100ms
  - timeout n1 at 2500ms
