about: A leader that is cut off removes a voter, loses that entry, and later leads again
protocol: raft
nodes: 4
duration: 20s
config:
  voters: [n1, n2, n3, n4]
  membership: { every: 300ms..1500ms, sets: [[n1, n2, n3, n4], [n1, n2, n3, n4], [n1, n2, n3]], single: true }
network: { latency: 1ms..15ms }
faults:
  - isolate leader every 700ms..1500ms for 500ms..700ms
workload: { clients: 2, operations: 1000, think: 50ms }
seed: 2
