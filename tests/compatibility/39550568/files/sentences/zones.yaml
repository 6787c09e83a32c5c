protocol: raft
nodes: 5
duration: 3s
workload: { clients: 2, think: 40ms }
network:
  zones: { east: [n1, n2], west: [n3, n4], south: [n5] }
faults:
  - crash east at 500ms for 300ms
  - partition west from east,south at 1100ms for 300ms
  - isolate south at 1600ms for 300ms
  - cut east west at 2100ms for 200ms
  - latency 40ms on west at 2500ms for 300ms
