protocol: raft
nodes: 3
duration: 2s
workload: { quiet: 150ms }
faults: [crash leader at 1s for 300ms]
