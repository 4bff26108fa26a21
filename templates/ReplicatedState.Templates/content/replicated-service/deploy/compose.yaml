# Three nodes on one computer, with HTTP on the ports 8081 to 8083:
#   dotnet publish src/ReplicatedService -t:PublishContainer
#   docker compose -f deploy/compose.yaml up
name: replicated-service

x-node: &node
  image: replicated-service:latest
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 60s
  mem_limit: 1g
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]

x-cluster: &cluster
  CONSENSUS_PEERS: n1=n1:7000,n2=n2:7000,n3=n3:7000
  CONSENSUS_BOOTSTRAP: never
  CONSENSUS_STORAGE_PATH: /home/app/data
  # This store keeps no entries in memory, which matters under a memory limit.
  CONSENSUS_STORAGE__TYPE: journal
  # Callers through a published port aren't local, so rsctl and the dashboard need a key to change the cluster.
  # CONSENSUS_ADMIN_API__ENABLE_AUTH: "true"
  # CONSENSUS_ADMIN_API__API_KEY: ${ADMIN_KEY}
  # CONSENSUS_SECURITY__CLUSTER_TOKEN: ${CLUSTER_TOKEN}

# A new volume gets the owner of the directory that it covers, and /home/app belongs to the image's user.
services:
  n1:
    <<: *node
    environment: { <<: *cluster, CONSENSUS_NODE_ID: n1 }
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["n1:/home/app"]
  n2:
    <<: *node
    environment: { <<: *cluster, CONSENSUS_NODE_ID: n2 }
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["n2:/home/app"]
  n3:
    <<: *node
    environment: { <<: *cluster, CONSENSUS_NODE_ID: n3 }
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["n3:/home/app"]

volumes:
  n1:
  n2:
  n3:
