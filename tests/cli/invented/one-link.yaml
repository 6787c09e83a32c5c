# MEANS: Cloudflare 2020: only the link between leader and one follower is broken (both ways), 2s to 12s; no pre-vote.
# EXPECT: safe; at least one forced election.
about: Partial partition, one switch drops one link
protocol: raft
nodes: 3
duration: 15s
faults:
  - cut link between leader and follower from 2s to 12s
