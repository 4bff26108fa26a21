# One node that is a cluster of its own. The keys are described in docs/configuration.md.
consensus:
  node_id: "node-1"
  cluster_id: "my-cluster"
  bind_addr: "127.0.0.1"
  http_port: 8080
  storage:
    path: "./data/consensus"
