protocol: multi-paxos
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - n4 joins at 600ms
  - n2 leaves at 1800ms
