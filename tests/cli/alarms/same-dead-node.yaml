about: Clients start each operation at a random node and do not repeat it, and one node is down
protocol: load-balancer
nodes: 3
workload: { clients: 4, roam: 1, timeout: 300ms, mix: { post: 1 } }
faults: [ crash n3 at 0s forever ]
run: { for: 1s, after_faults: 20s }
