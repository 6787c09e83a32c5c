protocol: replicated-commit
nodes: 5
duration: 1s
