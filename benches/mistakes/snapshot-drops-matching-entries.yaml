about: A snapshot reaches a follower after entries that follow it
protocol: raft
nodes: 3
duration: 5s
config: { election_timeout: 400ms..800ms, snapshot_every: 2 }
network: { latency: 1ms..80ms }
faults:
  - loss 10% at 1s
workload: { clients: 6, operations: 500, think: 0s }
seed: 13
