protocol: hash-table
nodes: 5
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash master at 800ms for 400ms
