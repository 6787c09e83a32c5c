about: The coordinator restarts while it waits for acknowledgements
protocol: two-phase-commit
nodes: 4
duration: 3s
network: { latency: 1ms..10ms }
faults:
  - crash coordinator at 1s for 100ms
workload: { clients: 3, operations: 500, keys: 6 }
seed: 0
