about: The old master crashes after it has stored a token of its successor, but not its epoch
protocol: redis-lock
nodes: 5
config: { failover: 300ms }
schedule:
  - fire n2 failover
  - request n4 c1#1 increment l1
  - fire n4 retry(1)
  - deliver n4->n2 Set#1
  - crash n1 after-write 1
  - deliver n2->n1 Copy#2
  - restart n1
  - request n5 c2#1 increment l1
  - deliver n5->n1 Set#1
