about: The clock of n1 jumps back between two overdue timers, so anti-entropy runs twice before the next hand-off
protocol: dynamo
nodes: 4
config: { timeout: 100ms, anti_entropy: 1s }
workload: { clients: 2, operations: 30, keys: 20, mix: { put: 1 } }
faults:
  # n1 collects hints for n4, and keeps them.
  - crash n4 at 0s for 9s
  - isolate n1 from 1900ms to 9s
  # Both timers expire in the pause. The slow node handles the first at 6.2 s, and the second at 6.4 s.
  - pause n1 from 2090ms to 6s
  - slow n1 200ms from 6s to 7500ms
  - clock n1 jump -2s at 6300ms
run: { for: 9s }
