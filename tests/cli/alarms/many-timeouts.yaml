about: Lost messages cause more than a thousand timeouts, and each starts a process
protocol: model-store
nodes: 3
config: { model: sequential }
network: { latency: 1ms..2ms, loss: 10% }
workload: { clients: 12, keys: 1, mix: { read: 1, write: 1 }, timeout: 50ms, roam: 1 }
run: { for: 10s }
