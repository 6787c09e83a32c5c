---
# Comments, quotes, block scalars, anchors and both styles of collections.
about: >-
  A folded text
  on two lines
protocol: "raft"
nodes: 3 # a comment after a value
seed: 7
config:
  pre_vote: true
  election_timeout:
    - 150ms
    - '300ms'
network:
  latency: { uniform: &short [1ms, 4ms] }
  loss: 0.01
disk:
  sync: *short
workload:
  script:
  - 800ms c1 n1 put k1 5
  - 1500ms c2 n2 get k1
run: { for: 2s }
faults:
  - crash:
      at: 1s
      target: n2
      for: 200ms
expect:
  reaches: [Elected]
