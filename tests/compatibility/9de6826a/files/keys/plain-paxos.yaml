protocol: paxos
nodes: 5
duration: 1s
