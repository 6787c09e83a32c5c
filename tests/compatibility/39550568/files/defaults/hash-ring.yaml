protocol: hash-ring
nodes: 4
duration: 1s
faults:
  - leave n2 at 500ms
