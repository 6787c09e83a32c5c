protocol: two-phase-commit
nodes: 3
duration: 1s
workload: { mix: {} }
