about: n1 leads with the promise of n2
protocol: multi-paxos
nodes: 3
schedule:
  - fire n1 election
  - deliver n1->n2 Prepare#1
  - deliver n2->n1 Promise#1
