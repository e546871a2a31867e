# Three servers in Kubernetes. Push the image (see Containerfile), and replace its name below.
# docs/kubernetes.md says how to replace a lost volume, and how to add and remove servers.
# For a journal of Akka.Persistence, add kubernetes-journal.yaml.

apiVersion: v1
kind: ConfigMap
metadata:
  name: raftakka
data:
  cluster.conf: |
    raft {
      cluster-id = demo
      cluster-id = ${?CLUSTER_ID}
      data-directory = /data/raft
      listen = "0.0.0.0:4051"
      members = [
        { id = raftakka-0, address = "raftakka-0."${SERVICE}":4051" }
        { id = raftakka-1, address = "raftakka-1."${SERVICE}":4051" }
        { id = raftakka-2, address = "raftakka-2."${SERVICE}":4051" }
      ]
    }
  # One file for each pod. The id belongs to the pod's volume: a new volume needs a new id.
  raftakka-0.conf: |
    include "cluster.conf"
    raft { id = raftakka-0 }
  raftakka-1.conf: |
    include "cluster.conf"
    raft { id = raftakka-1 }
  raftakka-2.conf: |
    include "cluster.conf"
    raft { id = raftakka-2 }
---
# Gives each server a name. The servers need each other's names before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: raftakka
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: raftakka
  ports:
    - { name: raft, port: 4051 }
    - { name: http, port: 9101 }
---
# Three servers survive the loss of one.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raftakka
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: raftakka
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftakka
spec:
  serviceName: raftakka
  replicas: 3
  # A new cluster needs all of its servers at once. Updates are one by one all the same.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: raftakka
  template:
    metadata:
      labels:
        app: raftakka
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9101"
    spec:
      terminationGracePeriodSeconds: 10
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch   # Otherwise each mount opens the data to the group.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: raftakka
      containers:
        - name: raftakka
          image: raftakka
          args: ["node", "/etc/raftakka/$(POD_NAME).conf", "--http", "0.0.0.0:9101", "--log-format", "json"]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # The full name, because clients in all namespaces must resolve the members' addresses.
            - name: SERVICE
              value: raftakka.$(POD_NAMESPACE).svc.cluster.local
          ports:
            - { name: raft, containerPort: 4051 }
            - { name: http, containerPort: 9101 }
          # The heap gets 75% of the limit, and the store refuses new data at about 470 MiB. Raise both numbers for more.
          # The limit for open files is that of the container runtime.
          resources:
            requests: { memory: 2Gi }
            limits: { memory: 2Gi }
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 5
            timeoutSeconds: 3
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /etc/raftakka }
      volumes:
        - name: config
          configMap:
            name: raftakka
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 10Gi
