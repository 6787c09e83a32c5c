about: A follower returns with a higher term, and the others ignore its requests for votes
protocol: raft
nodes: 3
duration: 4s
config: { check_quorum: true }
faults:
  - isolate follower at 1s for 1s
workload: { clients: 2, operations: 200, think: 20ms }
run: { survivors: all }
seed: 0
