description: Keys outside their sections
protocol: Raft
nodes: [n1, n2, n3]
duration: 2s
latency: 2ms..8ms
loss: 2%
clients: 2
operations: 40
think: 30ms
keys: 3
sync: 1ms
pre_vote: true
election_timeout: 100ms..200ms
events:
  - crash n1 at 500ms for 200ms
