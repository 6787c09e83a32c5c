protocol: raft
nodes: 3
duration: 3s
network:
  delay: 500us
  regions: { east: [n1], west: [n2], eu: [n3] }
  rtt:
    east: { west: 20ms, eu: 30ms..34ms }
    west: { eu: 40ms }
workload: { zones: [east, eu], clients: 2, think: 40ms }
