protocol: load-balancer
nodes: 5
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - slow backends 20ms at 500ms for 300ms
  - pause balancers at 1500ms for 200ms
