protocol: two-phase-commit
nodes: 4
duration: 3s
workload: { clients: 2, think: 40ms, mix: { transfer: 3, audit: 1 } }
faults:
  - crash coordinator at 500ms for 300ms
  - pause s2 at 1200ms for 200ms
  - partition coordinator from sites at 1700ms for 200ms
  - crash participants at 2300ms for 100ms
