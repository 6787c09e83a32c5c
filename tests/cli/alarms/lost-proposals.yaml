about: A leader is cut off as it proposes the many slots that short terms have left open, and must repeat them all
protocol: multi-paxos
nodes: 3
config: { batch: 1, election_timeout: [150ms, 300ms], heartbeat: 100ms }
workload: { clients: 2, think: 0s, timeout: 60ms }
faults:
  - { isolate: emitter, whenever: Elected, for: 150ms..525ms, cooldown: 75ms }
run: { for: 10s }
seed: 9
