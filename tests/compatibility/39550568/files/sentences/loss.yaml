protocol: raft
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - loss 20% at 400ms for 300ms
  - loss 50% on n1 at 900ms for 300ms
  - loss 50% from n1 to n2 at 1400ms for 300ms
  - drop 30% of messages at 1900ms for 300ms
  - loss 50% between n1 and n3 at 2400ms for 300ms
