about: Both followers miss a full pipeline of entries
protocol: raft
nodes: 3
duration: 3s
config: { max_inflight: 2 }
faults:
  - { loss: 100%, at: 1s, for: 120ms, messages: [AppendEntries] }
workload: { clients: 4, operations: 1000, think: 10ms }
seed: 0
