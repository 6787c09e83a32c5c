about: A node is evicted while it is down, and returns
protocol: hash-ring
nodes: 4
duration: 4s
config: { evict_after: 600ms }
faults:
  - crash n2 at 1s for 1s
workload: { clients: 1, operations: 100, think: 60ms }
run: { survivors: all }
seed: 0
