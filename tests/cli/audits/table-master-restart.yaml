about: Two nodes died and were replaced long ago. A restart of the master moves the ring back to them
protocol: hash-table
nodes: 5
duration: 20s
workload: { clients: 2, operations: 3000, think: 10ms, keys: 8 }
faults:
  - crash n4 at 1s forever
  - crash n5 at 5s forever
  - reboot n1 at 15s
