about: n3 has been dead for eight seconds when n2 is asked to leave
protocol: multi-paxos
nodes: 3
duration: 15s
node_config: { n1: { election_timeout: 150ms..160ms }, n2: { election_timeout: 400ms..500ms }, n3: { election_timeout: 400ms..500ms } }
workload: { clients: 1, operations: 100000, think: 50ms }
faults:
  - crash n3 at 2s forever
  - leave n2 at 10s
