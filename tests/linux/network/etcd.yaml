about: The real etcd as a simulated server, under the load and on the network of `raft/like-etcd`
protocol: servers
nodes: 3
duration: 30s
config:
  command: etcd --name ${name} --data-dir ${data}/etcd
  driver: splitbrain driver etcd
  environment:
    ETCD_ADVERTISE_CLIENT_URLS: http://${name}:2379
    ETCD_INITIAL_ADVERTISE_PEER_URLS: http://${name}:2380
    ETCD_INITIAL_CLUSTER: ${nodes:${name}=http://${name}:2380}
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
  facts: { leader: became leader at term (\d+), follower: became follower }
  ready: { log: ready to serve client requests }
network: { latency: 100us, order: fifo }
disk: { sync: 1ms }
workload: { mix: { put: 1 }, rate: 20, timeout: 1s, deadline: 1s, warm_up: 5s }
