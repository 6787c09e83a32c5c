protocol: three-phase-commit
nodes: 4
duration: 1s
faults:
  - crash s1 at 300ms for 200ms
