protocol: paxos
nodes: 3
duration: 2s
config: { leader_by_first_head: true, toss_again: true }
