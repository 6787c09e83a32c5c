about: The only partition has one copy, and moves from n1 to n2
protocol: hash-table
nodes: 2
config: { copies: 1, reads: 1, writes: 1, partitions: 1, members: [n1], administrator: { every: 1s, sets: [[n2]] } }
