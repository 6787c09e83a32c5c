about: n4 is down when it joins, and is then told to leave
protocol: raft
nodes: 4
duration: 10s
config: { pre_vote: true }
faults:
  - crash n4 at 500ms for 4s
  - join n4 at 1s
  - leave n4 at 2s
