scenario:
  protocol: raft
  nodes: 3
  duration: 2s
  faults: [slow n1 5ms at 500ms for 1s]
x: { path: latency, values: [1ms, 20ms] }
metric: latency-p50
operation: put
at_most: 60ms
seeds: 0..2
