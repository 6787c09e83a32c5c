protocol: raft
nodes: 3
duration: 2s
network: { forward: true, processing: 100us }
