protocol: three-phase-commit
nodes: 5
duration: 1s
