protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
disk: { sync: 1ms }
faults:
  - disk-lie n1 at 500ms for 300ms
  - crash n1 at 700ms for 200ms
