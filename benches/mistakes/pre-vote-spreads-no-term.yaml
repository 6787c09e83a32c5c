about: The old leader has the longer log, the other survivor has the higher term, and the third node is gone
protocol: raft
nodes: 3
duration: 3s
config: { pre_vote: true, check_quorum: true }
node_config: { n1: { election_timeout: 100ms..110ms } }
faults:
  - isolate n1 at 1s for 1s
  - { loss: 100%, at: 1s, for: 1s, messages: [Vote] }
  - crash n3 at 1900ms forever
workload: { clients: 3, operations: 1000, think: 10ms }
seed: 0
