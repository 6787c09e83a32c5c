protocol: raft
nodes: 3
network:
  latency: 1ms
  zones: { east: [n1], west: [n2], eu: [n3] }
  rtt: { east: { west: 20ms, eu: 30ms }, west: { eu: 40ms } }
workload: { zones: [east, eu] }
failures:
  nodes: { mtbf: 30d, mttr: 4h }
  zones: { mtbf: 1y, mttr: 3h }
  links: { mtbf: 52w, mttr: 10m }
