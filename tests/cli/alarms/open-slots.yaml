about: Short terms leave hundreds of undecided slots, which the last leader must decide one at a time
protocol: multi-paxos
nodes: 5
config: { batch: 1, election_timeout: [40ms, 80ms], heartbeat: 10ms }
network: { latency: { uniform: [1ms, 15ms] } }
workload: { clients: 12, think: 0s, timeout: 60ms }
faults:
  - { isolate: emitter, whenever: Elected, after: 0s..24ms, for: 40ms..320ms, cooldown: 20ms }
run: { for: 10s }
seed: 2
