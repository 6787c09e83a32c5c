protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - skew n1 -2s at 500ms for 300ms
  - drift n2 5% at 1s for 400ms
  - clock n3 jump 2s at 1600ms
  - clock n1 freeze at 2s for 200ms
  - clock n2 offset 100ms at 2400ms for 200ms
