about: One of two voters appends its own removal, and restarts before the other has the entry
protocol: raft
nodes: 2
duration: 3s
config:
  check_quorum: true
  membership: { every: 500ms, sets: [[n2]], single: true }
faults:
  - { loss: 100%, at: 650ms, for: 300ms, messages: [AppendEntries] }
  - crash n1 at 800ms for 100ms
workload: { clients: 1, operations: 200, think: 20ms }
seed: 0
