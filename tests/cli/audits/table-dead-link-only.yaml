about: A new owner cannot reach the master, so the change of the ring never ends, and dead owners are never replaced
protocol: hash-table
nodes: 5
duration: 40s
config: { members: [n1, n2, n3, n4] }
workload: { clients: 2, operations: 2000, think: 50ms }
faults:
  - cut n1 n5 at 500ms forever
  - join n5 at 1s
