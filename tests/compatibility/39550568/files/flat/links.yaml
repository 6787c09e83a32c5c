protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - { loss: 30%, at: 400ms, for: 300ms }
  - { latency: 40ms, target: n1, at: 900ms, for: 300ms }
  - { loss: 0.2, latency: 30ms, at: 1400ms, for: 300ms }
  - { duplication: 20%, at: 1900ms, for: 300ms }
  - { type: drop, rate: 0.3, at: 2400ms, for: 200ms }
