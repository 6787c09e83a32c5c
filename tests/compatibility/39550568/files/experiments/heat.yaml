scenario: { protocol: raft, nodes: 3, duration: 2s }
x: { path: loss, values: [0, 0.4] }
y: { path: election_timeout, values: [75ms..150ms, 150ms..300ms] }
seeds: 0..2
