protocol: raft
nodes: 3
expect:
  leader-within:
