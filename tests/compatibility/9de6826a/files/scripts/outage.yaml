protocol: tickets.js
nodes: 2
duration: 3s
faults:
  - crash printer at 1s for 1s
