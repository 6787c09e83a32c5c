about: The network repeats votes while proposers compete
protocol: paxos
nodes: 5
duration: 3s
network: { latency: 1ms..30ms, loss: 10%, duplication: 20% }
workload: { clients: 4, operations: 200, keys: 1 }
seed: 0
