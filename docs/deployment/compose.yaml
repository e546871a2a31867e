# Three servers in containers. Build the image first (see Containerfile), then, in this directory:
#   (umask 077; echo "RAFTAKKA_SECRET=$(podman run --rm raftakka secret)" >.env)   # Once. The secret turns on TLS.
#   podman compose up -d
#   podman compose exec n1 raftakka init     # Once, for a new cluster.
#   podman compose exec n1 raftakka status
# For a journal of Akka.Persistence, add compose-journal.yaml.

x-server: &server
  image: raftakka
  restart: unless-stopped   # Also after a restart of the machine.
  stop_grace_period: 10s
  mem_limit: 1g             # The heap gets 75%, and the store refuses new data at about 210 MiB. Raise it for more.
  ulimits: { nofile: 65536 }
  environment:
    RAFTAKKA_CONFIG: /etc/raftakka/node.conf
    RAFTAKKA_SECRET: ${RAFTAKKA_SECRET:?Create the file .env, as the top of compose.yaml shows.}

x-settings: &settings "./compose.conf:/etc/raftakka/node.conf:ro,z"

services:
  n1:
    <<: *server
    hostname: n1
    volumes: ["n1:/data", *settings]
    ports: ["127.0.0.1:9101:9101"]
  n2:
    <<: *server
    hostname: n2
    volumes: ["n2:/data", *settings]
    ports: ["127.0.0.1:9102:9101"]
  n3:
    <<: *server
    hostname: n3
    volumes: ["n3:/data", *settings]
    ports: ["127.0.0.1:9103:9101"]

volumes:
  n1:
  n2:
  n3:
