protocol: file-system
nodes: 7
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - bit-rot n5 at 1500ms
