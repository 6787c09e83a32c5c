protocol: 2pc
participants: 3
duration: 2s
transactions: 20
workload: { clients: 2, think: 40ms, mix: { transfer: 3, audit: 1 } }
