about: Three sites with short names
protocol: raft
nodes: 3
duration: 3s
network:
  zones: { a: [n1], b: [n2], c: [n3] }
  rtt: { a: { b: 2ms, c: 4ms }, b: { c: 3ms } }
faults:
  - crash c at 1s for 500ms
  - transfer leadership to n1 at 2s
