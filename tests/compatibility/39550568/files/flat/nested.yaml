protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash: { node: n1, at: 400ms, until: 700ms }
  - partition: { groups: [[n1, n2], [n3]], at: 1s, duration: 200ms }
  - partition: { shape: isolate, target: n2, at: 1400ms, for: 200ms }
  - degrade: { loss: 30%, latency: 20ms, at: 1800ms, for: 300ms }
  - crash: { target: n3, at: 2400ms, permanent: true }
