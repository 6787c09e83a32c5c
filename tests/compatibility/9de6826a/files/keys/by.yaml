protocol: raft
nodes: 3
duration: 2s
faults:
  - crash n2 when Elected by any node for 200ms
  - { pause: emitter, whenever: Committed, cooldown: 500ms, for: 50ms }
