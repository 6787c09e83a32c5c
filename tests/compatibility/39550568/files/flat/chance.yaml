protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - { pause: n2, every: 400ms, for: 100ms, probability: 50% }
