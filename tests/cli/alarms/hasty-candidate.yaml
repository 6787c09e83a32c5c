about: A deaf node with a fast clock and a complete log wins every vote, which check-quorum cannot prevent
protocol: raft
nodes: 5
config: { check_quorum: true }
workload: { think: 100ms }
faults:
  - clock leader drift 1500000ppm at 500ms
  - partition: { at: 700ms, shape: { one-way-in: leader } }
run: { for: 12s }
seed: 3
