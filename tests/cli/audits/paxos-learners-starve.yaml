about: Four clients only ask for the value. Their nodes preempt the only proposer, without a fault and with backoff
protocol: paxos
nodes: 5
duration: 60s
network: { latency: 20ms }
workload:
  clients: 5
  script:
    - 100ms c1 n2 learn d1
    - 125ms c2 n3 learn d1
    - 150ms c3 n4 learn d1
    - 175ms c4 n5 learn d1
    - 200ms c5 n1 propose d1 7
  timeout: 200s
  deadline: 200s
