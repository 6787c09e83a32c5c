about: A leader that is cut off removes a voter, catches up through a snapshot, and later leads again
protocol: raft
nodes: 4
duration: 20s
config:
  snapshot_every: 2
  voters: [n1, n2, n3, n4]
  membership: { every: 300ms..1500ms, sets: [[n1, n2, n3, n4], [n1, n2, n3, n4], [n1, n2, n3]], single: true }
network: { latency: 1ms..15ms }
faults:
  - isolate leader every 700ms..1500ms for 500ms..700ms
workload: { clients: 3, operations: 1000, think: 30ms, timeout: 80ms }
seed: 0
