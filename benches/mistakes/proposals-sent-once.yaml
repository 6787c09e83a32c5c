about: Both acceptors miss a proposal, but keep their leader
protocol: multi-paxos
nodes: 3
duration: 3s
faults:
  - { loss: 100%, at: 1s, for: 40ms, messages: [Accept] }
workload: { clients: 3, operations: 1000, think: 10ms }
seed: 0
