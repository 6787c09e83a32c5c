protocol: raft
nodes: 3
duration: 2s
disk: { sync: { exponential: { mean: 2ms } } }
