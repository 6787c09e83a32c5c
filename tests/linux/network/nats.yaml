about: The real NATS as a simulated server, under the load and on the network of `raft/like-nats`
protocol: servers
nodes: 3
duration: 45s
config:
  command: nats-server --jetstream --server_name ${name} --store_dir ${data} --cluster_name lab
    --cluster nats://${address}:6222 --routes ${nodes:nats://${address}:6222}
  cluster_setup: python3 -S ./nats_driver.py ${count}
  driver: python3 -S ./nats_driver.py
  driver_timeout: 1100ms
  operations: [get, put]
  facts: { leader: new stream leader for }
  ready: { log: Server is ready }
  timeout: 9s
network: { latency: 100us, order: fifo }
workload: { mix: { put: 1 }, rate: 20, timeout: 1s, deadline: 1s, warm_up: 20s }
run: { read_back: false }
