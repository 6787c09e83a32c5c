about: Clients delete keys while new owners wait for their data
protocol: hash-table
nodes: 6
duration: 6s
config:
  anti_entropy: 2s
  read_repair: false
  members: [n1, n2, n3]
  administrator: { every: 500ms..1s, sets: [[n1, n2, n3], [n4, n5, n6]] }
faults:
  - { loss: 25%, at: 0s, messages: [Write] }
  - { loss: 50%, at: 0s, messages: [Transfer] }
workload: { clients: 6, operations: 2000, keys: 24, mix: { get: 1, put: 1, delete: 1 }, think: 20ms }
seed: 1
