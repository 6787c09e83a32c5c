about: A stale shadow master sends the worker n4 to its own replica of the input, which is empty
protocol: map-reduce
nodes: 4
config:
  maps: 6
  reduces: 1
  records_per_map: 1
  backups: false
  file_system: { shadows: 1, copies: 2, min_copies: 1 }
workload: { timeout: 10s, deadline: 10s, script: [1s c1 n1 word-count] }
faults:
  # The write of the input fails at n4, and succeeds in a new version without n4.
  - cut n3 n4 from 0s to 4s
  # The shadow n2 knows only the old version, and n4 reaches only the shadow.
  - { loss: 100% from n1 to n2, at: 1300ms, for: 2700ms, messages: ["fs:Checkpoint"] }
  - { loss: 100% from n4 to n1, at: 1300ms, for: 2700ms, messages: ["fs:Heartbeat", "fs:Locate"] }
run: { for: 5s, events: 20000 }
