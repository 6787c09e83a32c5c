protocol: hash-table
nodes: 5
failures:
  disks: { afr: 2%, mttr: 1d }
