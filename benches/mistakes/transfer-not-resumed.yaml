about: A node that joins restarts before it has its data
protocol: hash-table
nodes: 4
duration: 4s
faults:
  - { loss: 100%, at: 1s, for: 1s, messages: [Transfer] }
  - join n4 at 1s
  - crash n4 at 1800ms for 50ms
workload: { clients: 2, operations: 200, think: 20ms }
run: { survivors: all }
seed: 0
