protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash n1 after 1s for 300ms
