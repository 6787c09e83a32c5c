protocol: hash-ring
nodes: 4
duration: 3s
workload: { clients: 2, think: 40ms, mix: { lookup: 9, survey: 1 } }
faults:
  - add n5 at 600ms
  - remove n2 at 1500ms
  - join n2 at 2200ms
