# Makes the servers of kubernetes.yaml a journal of Akka.Persistence. Apply it before their first start: put both files into
# a directory with this kustomization.yaml, and run 'kubectl apply -k' on it.
#   resources: [kubernetes.yaml]
#   patches: [{ path: kubernetes-journal.yaml }]
# Then found the cluster, once: kubectl exec raftakka-0 -- raftakka-journal init
# Give each volume in kubernetes.yaml room for two copies of the journal.

apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftakka
spec:
  template:
    spec:
      containers:
        - name: raftakka
          command: ["raftakka-journal"]
          env:
            - { name: CLUSTER_ID, value: journal }
            # The heap gets 50% of the limit, because RocksDB needs memory beside it.
            - { name: DOTNET_GCHeapHardLimitPercent, value: "0x32" }
          resources:
            requests: { memory: 2Gi }
            limits: { memory: 2Gi }
