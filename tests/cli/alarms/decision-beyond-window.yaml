about: A late Decision tells the new leader n2 of a slot that its window has not let it propose yet
protocol: multi-paxos
nodes: 3
config: { alpha: 1 }
schedule:
  - fire n1 election
  - deliver n1->n3 Prepare#1
  - deliver n3->n1 Promise#1
  - request n1 c1#1 put k1 1
  - deliver n1->n3 Accept#2
  - deliver n3->n1 Accepted#1
  - request n1 c1#2 put k1 2
  - deliver n1->n3 Accept#3
  - deliver n3->n1 Accepted#2
  - fire n1 heartbeat
  - deliver n1->n2 Accept#4
  - fire n2 election
  - deliver n2->n3 Prepare#1
  - deliver n3->n2 Promise#1
  - deliver n2->n1 CatchUp#1
  - deliver n1->n2 Decision#1
  - request n2 c2#1 put k1 3
