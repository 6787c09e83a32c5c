about: The leaders of two groups never reach each other again, and both keep their majorities
protocol: replicated-commit
nodes: 3
duration: 5s
config: { via: raft, raft: { pre_vote: true, check_quorum: true } }
faults:
  - partition n1 | n2 at 1s forever
