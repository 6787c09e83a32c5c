protocol: raft
nodes: 3
duration: 4s
network:
  latency: 1ms
  zones: { east: [n1], west: [n2], eu: [n3] }
workload: { clients: 1, think: 50ms }
failures:
  nodes:
    - { mtbf: 5s, mttr: 100ms }
    - { only: [eu], mtbf: 1s, mttr: 200ms }
  zones: { mtbf: 4s, mttr: 100ms }
  links: { only: [east, west], mtbf: 1s, mttr: 200ms }
