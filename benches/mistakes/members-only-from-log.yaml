about: Nodes restart from snapshots, or catch up through them, while the members change
protocol: multi-paxos
nodes: 5
duration: 6s
config:
  snapshot_every: 10
  voters: [n1, n2, n3]
  membership: { every: 300ms..1s, sets: [[n1, n2, n3], [n3, n4, n5]] }
faults:
  - crash random every 500ms..1s for 300ms
workload: { clients: 3, operations: 500, think: 20ms }
seed: 0
