about: Keys of servers and their faults that the earlier records lack
protocol: servers
nodes: 1
config:
  command: servers/exits.sh
  driver: cat
  driver_timeout: 2s
  boot_seed: 1
  reads_first: true
  reads_from: 1s
  host: { cpu: real, open_files: 1024, stack: 8388608, variables: { LANG: C } }
swarm: { nodes: [1, 3] }
faults:
  - stop: { at: 1s, target: n1, signal: INT, for: 100ms }
  - crash: { at: 2s, target: n1, choice: metadata, for: 100ms }
  - kill n1 at 3s for 100ms
  - stop n1 at 4s for 100ms
