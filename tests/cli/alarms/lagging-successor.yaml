about: Busy clients leave members with small batches far behind, and one of them leads after a change of members
protocol: multi-paxos
nodes: 5
config:
  batch: 2
  election_timeout: [40ms, 80ms]
  heartbeat: 10ms
  voters: [n1, n2, n3]
  membership: { every: [300ms, 1s], sets: [[n1, n2, n3], [n3, n4, n5], [n1, n2, n3, n4, n5], [n2, n4]] }
network: { latency: { uniform: [1ms, 15ms] } }
workload: { clients: 12, think: 0s, timeout: 60ms }
run: { for: 15s }
seed: 0
