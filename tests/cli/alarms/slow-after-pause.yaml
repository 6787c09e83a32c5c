about: A node is slow only while it handles the events that have waited during its pause
protocol: raft
nodes: 1
workload: { clients: 1, think: 5s }
faults:
  - pause n1 from 1s to 2s
  - slow n1 200ms from 2s to 2100ms
run: { for: 3s }
