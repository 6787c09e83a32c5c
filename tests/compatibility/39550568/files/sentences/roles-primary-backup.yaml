protocol: primary-backup
nodes: 6
duration: 3s
workload: { clients: 2, think: 40ms }
faults:
  - crash primary at 800ms for 500ms
  - pause view-servers at 2s for 100ms
