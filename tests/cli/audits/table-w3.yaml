about: With reads 1 and writes 3, one dead owner of five nodes is never replaced
protocol: hash-table
nodes: 5
duration: 20s
config: { reads: 1, writes: 3 }
workload: { clients: 2, operations: 1000, think: 50ms }
faults:
  - crash n3 at 2s forever
