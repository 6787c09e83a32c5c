about: n1 leads, and has committed its first entry with n2
protocol: raft
nodes: 3
schedule:
  - fire n1 election
  - deliver n1->n2 RequestVote#1
  - deliver n2->n1 Vote#1
  - deliver n1->n2 AppendEntries#1
  - deliver n2->n1 AppendResponse#1
