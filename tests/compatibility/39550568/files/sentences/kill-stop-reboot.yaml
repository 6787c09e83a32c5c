protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - kill n1 at 500ms for 200ms
  - stop n2 at 1s for 200ms
  - reboot n1 at 1500ms
  - restart n3 at 2s
