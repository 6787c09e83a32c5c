about: A snapshot waits for a chunk that has lost one of its two replicas
protocol: file-system
nodes: 6
config: { masters: 3, copies: 2, min_copies: 2 }
workload: { timeout: 5s, script: [1s c1 n4 append f1 a, 2s c1 n4 snapshot f1 f3] }
faults:
  # The chunk goes to n4 and n5, the only servers that are up.
  - crash n6 from 0s to 1500ms
  - crash n5 from 1900ms to 4s
run: { for: 5s }
