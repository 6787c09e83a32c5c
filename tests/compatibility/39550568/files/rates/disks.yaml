protocol: hash-table
nodes: 5
duration: 3s
workload: { clients: 1, think: 50ms }
failures:
  disks: { only: [n3], mtbf: 1s, mttr: 200ms }
