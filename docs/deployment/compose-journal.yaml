# Makes the servers of compose.yaml a journal of Akka.Persistence. Create its secret, and then, in this directory:
#   podman compose -p journal -f compose.yaml -f compose-journal.yaml up -d
#   podman compose -p journal exec n1 raftakka-journal init     # Once, for a new cluster.
#   podman compose -p journal exec n1 raftakka-journal ids

x-journal: &journal
  entrypoint: ["raftakka-journal"]
  command: ["node", "/etc/raftakka/node.conf", "--http", "0.0.0.0:9101"]
  mem_limit: 1g   # The heap gets 50% (0x32), because RocksDB needs memory beside it.
  environment: { CLUSTER_ID: journal, DOTNET_GCHeapHardLimitPercent: "0x32" }

services:
  n1: *journal
  n2: *journal
  n3: *journal
