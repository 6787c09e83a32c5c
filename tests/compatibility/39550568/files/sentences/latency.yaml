protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - latency 50ms on n1 at 500ms for 400ms
  - latency 20ms..60ms at 1100ms for 400ms
  - duplication 30% at 1700ms for 300ms
  - duplicate 50% on n2 at 2200ms for 300ms
