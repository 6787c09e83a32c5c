protocol: paxos
nodes: 3
duration: 3s
workload: { clients: 2, think: 40ms, mix: { propose: 1 } }
faults:
  - crash acceptors at 15ms for 200ms
  - pause proposers at 400ms for 100ms
