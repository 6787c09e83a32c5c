protocol: two-phase-commit
nodes: 5
duration: 1s
