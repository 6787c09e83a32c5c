about: The only voter is replaced again and again, so two candidates ask different nodes and keep the same term
protocol: raft
nodes: 3
duration: 300s
config: { voters: [n1, n2], membership: { every: 30ms..100ms, sets: [[n1], [n2], [n3]], single: true } }
workload: { clients: 1, operations: 100000, think: 1s }
faults:
  - isolate leader whenever Elected after 0s..90ms for 200ms..1s
