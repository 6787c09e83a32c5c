about: A near follower leaves while one client writes, and the other follower is 20 ms away
protocol: raft
nodes: 3
duration: 20s
config: { pre_vote: true, check_quorum: true }
node_config: { n1: { election_timeout: 150ms..160ms }, n2: { election_timeout: 400ms..500ms }, n3: { election_timeout: 400ms..500ms } }
network:
  latency: 1ms
  overrides: [{ between: [n3, all], network: { latency: 20ms } }]
workload: { clients: 1, operations: 1000000, think: 10ms }
faults:
  - leave n2 at 1s
