protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash emitter when Elected after 50ms for 400ms
  - pause n2 when Elected x2 after 700ms for 200ms
