protocol: sharded-log
nodes: 5
duration: 2s
workload: { clients: 2, think: 40ms }
faults:
  - crash leader of g1 at 1s for 400ms
