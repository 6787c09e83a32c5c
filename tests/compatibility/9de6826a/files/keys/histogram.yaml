protocol: raft
nodes: 3
duration: 2s
disk:
  sync: |
    wal_fsync_duration_seconds_bucket{le="0.001"} 120
    wal_fsync_duration_seconds_bucket{le="0.002"} 940
    wal_fsync_duration_seconds_bucket{le="0.004"} 1000
    wal_fsync_duration_seconds_bucket{le="+Inf"} 1000
