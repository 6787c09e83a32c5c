name: Other names within sections
protocol: raft
num_nodes: 3
params: { pre_vote: true }
network: { latency: 10ms, jitter: 3ms, packet_loss: 1%, duplicate: 0.02 }
disk: { fsync: 2ms }
clients: { count: 2, ops: 50, read_ratio: 80%, think: 20ms }
run: { duration: 2s, seed: 5 }
expect: pass
