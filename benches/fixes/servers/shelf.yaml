# The scenario of shelf.py.
about: A file per list, and a cache
protocol: servers
nodes: 1
duration: 500ms
config:
  command: python3 -S ./shelf.py
  driver: ./driver
  operations: [get, put, append]
  timeout: 100ms
  recovery: 2s
disk: { sync: 1ms..5ms }
workload: { clients: 3, keys: 2, think: 0ms..40ms, timeout: 200ms, mix: { get: 3, append: 3, put: 1 } }
