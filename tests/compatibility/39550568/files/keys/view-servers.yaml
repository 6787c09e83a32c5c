protocol: primary-backup
cluster_size: 3
duration: 1 s
workload: { clients: 1, think: 40ms }
