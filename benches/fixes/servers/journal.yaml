# The scenario of journal.c.
about: A journal with group commit
protocol: servers
nodes: 1
duration: 500ms
config:
  command: ./journal
  driver: ./driver
  operations: [get, put, append]
  timeout: 100ms
  recovery: 2s
disk: { sync: 1ms..5ms }
workload: { clients: 3, keys: 3, think: 0ms..40ms, timeout: 200ms }
