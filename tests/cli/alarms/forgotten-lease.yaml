about: The holder of a lock waits for a slow resource, while its node begins more attempts than the checks remember
protocol: redis-lock
nodes: 3
network: { latency: 100us }
workload: { clients: 32, keys: 1, think: 0s, timeout: 30s, deadline: 60s }
faults:
  - disk-stall: { target: n2, at: 1s, for: 9s }
  - crash n1 at 4s..7s for 1s
run: { for: 10s }
seed: 1
