protocol: paxos
nodes: 3
duration: 1s
faults:
  - crash n1 at 10ms for 200ms
