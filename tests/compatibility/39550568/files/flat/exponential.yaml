protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash: { target: n1, every: { mtbf: 600ms }, for: { exponential: 200ms } }
  - pause: { target: n2, every: { exponential: 700ms }, for: 50ms }
