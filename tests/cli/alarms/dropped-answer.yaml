about: The master crashes while it releases the steps behind a stalled disk, one of which answers a write
protocol: redis-cache
nodes: 6
config: { wait: 2, wait_timeout: 200ms, down_after: 2s }
workload: { timeout: 2s, script: [150ms c3 n1 put k3 3, 300ms c1 n1 put k1 1, 410ms c2 n1 put k2 2] }
faults:
  # The write of c1 waits for n3 in vain. The write of c2 makes all later steps wait for the disk.
  - crash n3 at 250ms for 1s
  - disk-stall n1 at 400ms for 500ms
  - crash: { target: n1, at: 899ms, inside: { after-sends: 1 }, for: 100ms }
run: { for: 1500ms }
