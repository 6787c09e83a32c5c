title: Availability under loss
scenario: { protocol: raft, nodes: 3, duration: 2s }
x: { path: loss, values: "0:0.6:0.3" }
rate: 10
deadline: 300ms
at_least: 90%
seeds: 0..2
