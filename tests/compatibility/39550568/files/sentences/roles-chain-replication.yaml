protocol: chain-replication
nodes: 6
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash head at 800ms for 500ms
