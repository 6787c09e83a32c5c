# The scenario of segments.c.
about: A log in segments, with one sync per batch
protocol: servers
nodes: 1
duration: 500ms
config:
  command: ./segments
  driver: ./driver
  operations: [get, put, append]
  timeout: 100ms
  recovery: 2s
disk: { sync: 1ms..5ms }
workload: { clients: 4, keys: 4, think: 0ms..40ms, timeout: 200ms, mix: { get: 2, append: 3, put: 1 } }
