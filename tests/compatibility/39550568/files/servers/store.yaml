protocol: servers
nodes: 1
duration: 1s
config: { command: ./store, ready: { log: ready }, file_system: xfs }
faults:
  - failpoint: { does: crash, call: sync, side: after, for: 100ms, choice: none }
