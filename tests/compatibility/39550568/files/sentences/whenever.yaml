protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - isolate emitter whenever Elected after 600ms for 500ms
