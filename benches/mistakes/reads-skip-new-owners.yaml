about: An old owner learns late that a move has ended, and serves reads in the meantime
protocol: hash-table
nodes: 3
duration: 10s
config:
  copies: 1
  reads: 1
  writes: 1
  members: [n2]
  administrator: { every: 500ms..1s, sets: [[n2], [n3]] }
faults:
  - { loss: 70%, at: 0s, messages: [Ring] }
workload: { clients: 6, operations: 3000, keys: 2, mix: { get: 2, put: 1 }, think: 10ms, timeout: 50ms, roam: 1 }
seed: 0
