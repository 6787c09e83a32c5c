protocol: raft
nodes: 3
duration: 2s
config: { max_inflight: 4 }
network: { loss: 5% }
