# The scenario of values.c.
about: Lists in logs, and a collector of garbage
protocol: servers
nodes: 1
duration: 500ms
config:
  command: ./values
  driver: ./driver
  operations: [get, put, append]
  timeout: 100ms
  recovery: 2s
disk: { sync: 1ms..5ms }
workload: { clients: 3, keys: 3, think: 0ms..40ms, timeout: 200ms, mix: { get: 2, append: 3, put: 1 } }
