protocol: three-phase-commit
nodes: 4
duration: 3s
workload: { clients: 2, think: 40ms, mix: { update: 1 } }
faults:
  - crash coordinator when Prepared x3 for 500ms
