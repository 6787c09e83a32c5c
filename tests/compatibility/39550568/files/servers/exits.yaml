about: The server exits by itself
protocol: servers
nodes: 1
duration: 1s
config: { command: servers/exits.sh, ready: { log: ready } }
