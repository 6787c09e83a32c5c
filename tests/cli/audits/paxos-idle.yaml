about: n2 is asked to leave while n3 is down. n3 returns at 3 s, and the next write comes at 50 s
protocol: multi-paxos
nodes: 3
duration: 60s
node_config: { n1: { election_timeout: 150ms..160ms }, n2: { election_timeout: 400ms..500ms }, n3: { election_timeout: 400ms..500ms } }
workload: { script: [50s c1 n1 put k1 1] }
faults:
  - crash n3 at 0s for 3s
  - leave n2 at 2s
