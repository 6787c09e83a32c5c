protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - { at: 400ms, crash: leader, for: 300ms }
  - { at: 1s, pause: n2, for: 200ms }
  - { at: 1400ms, isolate: n3, for: 200ms }
  - { at: 1800ms, cut: [n1, n2], for: 200ms }
  - { at: 2200ms, reboot: n1 }
  - { at: 2600ms, timeout: n2 }
