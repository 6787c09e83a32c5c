about: Clients know only the members of the ring, and all of those are down when the faults end
protocol: hash-ring
nodes: 4
config: { members: [n1], replicas: 1 }
faults:
  - join n2 at 500ms
  - crash n1,n2 at 1s
run: { for: 2s }
