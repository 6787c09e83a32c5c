{ protocol: raft, nodes: 3, faults: [crash n1 at 1s for 1s] }
