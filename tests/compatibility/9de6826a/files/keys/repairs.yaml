protocol: raft
nodes: 3
duration: 2s
faults:
  - crash n1 at 300ms
  - recover n1 at 600ms
  - restart n2 at 800ms
  - loss 30% at 1s
  - delay messages by 20ms at 1100ms
  - heal at 1500ms
