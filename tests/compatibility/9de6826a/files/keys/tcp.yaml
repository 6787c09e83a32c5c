protocol: raft
nodes: 3
duration: 2s
network: { transport: tcp, loss: 5%, duplex: true, user_timeout: 2s, second_connection: [AppendEntries] }
faults: [kill leader at 1s for 300ms]
