about: A site restarts after its vote and asks for the decision while another vote is on its way
protocol: two-phase-commit
nodes: 4
duration: 3s
network: { latency: 1ms..30ms }
faults:
  - crash follower every 100ms..300ms for 0s..5ms
workload: { clients: 2, operations: 200, keys: 6 }
seed: 0
