scenario:
  protocol: raft
  nodes: 3
  duration: 2s
  faults: [crash leader at 800ms for 500ms]
x: { path: nodes, values: [3, 5] }
metric: { windows: { length: 200ms } }
below: { metric: unavailable, statistic: max }
seeds: 0..2
