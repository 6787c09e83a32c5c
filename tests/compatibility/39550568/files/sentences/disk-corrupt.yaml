protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
disk: { sync: 1ms }
faults:
  - disk-corrupt n2 at 1s
  - reboot n2 at 1200ms
