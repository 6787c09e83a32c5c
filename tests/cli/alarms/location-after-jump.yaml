about: n1 caches a location after its clock has jumped back to before its last change of that name
protocol: file-system
nodes: 4
schedule:
  # After a timer that expires early, the checks would ignore all clocks.
  - "@500ms fire n4 heartbeat"
  - fire n2 heartbeat
  - deliver n4->n1 Heartbeat#1
  - deliver n2->n1 Heartbeat#1
  - fire n1 logging(election)
  - "@1s request n1 c1#1 create f1"
  - deliver n1->n1 Request#1
  - deliver n1->n1 Result#1
  - request n1 c1#2 append f1 a
  - deliver n1->n1 Locate#1
  - deliver n1->n4 SetVersion#1
  - deliver n1->n2 SetVersion#1
  - deliver n4->n1 VersionSet#1
  - deliver n2->n1 VersionSet#1
  - clock n1 0s 0ppm
  - request n2 c2#1 delete f1
  - "@1100ms request n1 c1#3 read f1 0"
  - deliver n1->n1 Locate#2
  - deliver n1->n1 Location#2
  - deliver n2->n1 Request#1
  - "@1200ms request n1 c1#4 read f1 0"
  - deliver n1->n2 Read#2
  - deliver n2->n1 Result#1
