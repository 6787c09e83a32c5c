protocol: raft
nodes: 3
duration: 3s
rate: 20
workload: { deadline: 300ms, warm_up: 500ms }
faults: [crash leader at 1s for 500ms]
