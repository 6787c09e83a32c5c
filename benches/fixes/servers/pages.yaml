# The scenario of pages.c.
about: A table of pages, a log and checkpoints
protocol: servers
nodes: 1
duration: 500ms
config:
  command: ./pages
  driver: ./driver
  operations: [get, put, append]
  timeout: 100ms
  recovery: 2s
disk: { sync: 1ms..5ms }
workload: { clients: 3, keys: 6, think: 0ms..40ms, timeout: 200ms, mix: { get: 2, append: 3, put: 1 } }
