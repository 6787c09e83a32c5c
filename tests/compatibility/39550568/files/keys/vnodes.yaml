protocol: consistent-hashing
nodes: 4
duration: 1s
seed: 3
keys: 200
config: { vnodes: 16 }
workload: { clients: 1, think: 40ms, mix: { lookup: 9, survey: 1 } }
