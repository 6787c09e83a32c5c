about: Leaders are deposed with open slots, and their clients soon give up
protocol: multi-paxos
nodes: 3
duration: 10s
faults:
  - { partition: { one-way-in: leader }, every: 500ms..1s, for: 100ms..300ms }
  - { timeout: follower, every: 100ms..300ms }
network: { latency: 5ms..20ms }
workload: { clients: 4, operations: 2000, keys: 2, think: 5ms, timeout: 100ms, deadline: 100ms }
seed: 0
