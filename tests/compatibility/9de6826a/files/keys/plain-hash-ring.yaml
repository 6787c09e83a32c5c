protocol: hash-ring
nodes: 5
duration: 1s
