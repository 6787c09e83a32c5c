protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - { at: 400ms, crash: n1 }
  - { at: 800ms, restart: n1 }
  - { at: 1200ms, partition: [[n1, n2], [n3]] }
  - { heal: 1600ms }
  - { at: 2s, pause: n2 }
  - { at: 2300ms, resume: n2 }
