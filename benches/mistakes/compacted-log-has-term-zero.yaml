about: A node that was cut off campaigns while the others have compacted their whole logs
protocol: raft
nodes: 3
duration: 4s
config: { snapshot_every: 1 }
faults:
  - isolate follower at 1s for 1s
  - crash leader at 1900ms for 1s
workload: { clients: 1, operations: 100, think: 100ms }
seed: 0
