protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - { clock: n1, drift: 5%, at: 400ms, for: 300ms }
  - { clock: n2, jump: 1s, at: 1s }
  - { clock: n3, offset: -200ms, at: 1500ms, for: 300ms }
  - { slow: n1, takes: 30ms, at: 2s, for: 300ms }
