protocol: paxos
nodes: 3
duration: 2s
workload: { once: true, clients: 2 }
