protocol: hash-table
nodes: 5
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - join n6 at 600ms
  - leave n3 at 1800ms
