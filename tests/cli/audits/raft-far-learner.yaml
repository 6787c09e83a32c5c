about: A node that is 50 ms away joins a busy cluster
protocol: raft
nodes: 4
duration: 10s
config: { pre_vote: true, check_quorum: true, batch: 1000, max_inflight: 1000, election_timeout: 500ms..1s }
network:
  latency: 1ms
  overrides: [{ between: [n4, all], network: { latency: 50ms } }]
workload: { clients: 4, operations: 1000000, think: 0s }
faults:
  - join n4 at 2s
