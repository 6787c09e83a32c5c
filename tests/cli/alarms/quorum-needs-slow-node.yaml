about: The disk of n2 is fast again, but n2 still waits for a sync when the leader needs it for a quorum
protocol: raft
nodes: 5
config: { check_quorum: true, pre_vote: true }
workload: { clients: 1 }
faults:
  # Only n1 can win the first election.
  - crash n1 from 0s to 500ms
  - partition: { at: 0s, for: 1500ms, shape: { groups: [[n2], [n3], [n4], [n5]] } }
  - disk-slow n2 1500ms from 4s to 4500ms
  - disk-slow n3 3s from 4200ms to 6900ms
  - disk-slow n4 3s from 4600ms to 6900ms
run: { for: 7s }
expect: { holds: [all, leader-kept] }
