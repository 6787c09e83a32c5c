about: Five voters are told to shrink to n1, n4 and n5. 15 s later, n2 and n3 are switched off and n5 dies
protocol: raft
nodes: 5
duration: 20s
config: { pre_vote: true, check_quorum: true }
node_config: { n1: { election_timeout: 150ms..160ms }, n2: { election_timeout: 400ms..500ms }, n3: { election_timeout: 400ms..500ms } }
network:
  latency: 1ms
  overrides: [{ between: [n4, all], network: { latency: 20ms } }, { between: [n5, all], network: { latency: 20ms } }]
workload: { clients: 1, operations: 1000000, think: 10ms }
faults:
  - join n4 at 1s
  - join n5 at 1s
  - leave n2 at 3s
  - leave n3 at 3s
  - crash n2 at 18s forever
  - crash n3 at 18s forever
  - crash n5 at 18s forever
