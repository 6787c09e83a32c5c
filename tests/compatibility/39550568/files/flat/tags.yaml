protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - { type: crash, node: n1, at: 400ms, duration: 200ms }
  - { kind: pause, target: n2, start: 900ms, end: 1100ms }
  - { fault: partition, groups: [[n1], [n2, n3]], time: 1400ms, heal_after: 200ms }
  - { event: crash, nodes: [n2, n3], at_ms: 1900, restart_after: 100ms }
  - { action: isolate, node: n1, at: 2400ms, heal_at: 2600ms }
