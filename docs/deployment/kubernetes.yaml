# Three servers in Kubernetes. Push the image (see Containerfile), and replace its name below.
# Apply this file. The pods are not ready until you found the cluster, once and by hand:
#   kubectl exec raftakka-0 -- raftakka init
# docs/kubernetes.md says why no Job may do that, and how to scale and upgrade.
# For a journal of Akka.Persistence, add kubernetes-journal.yaml.

apiVersion: v1
kind: ConfigMap
metadata:
  name: raftakka-settings
data:
  # One file for all pods. Each finds itself by its host name, and pods beyond the range join through these three.
  node.conf: |
    raft {
      cluster-id = demo
      cluster-id = ${?CLUSTER_ID}
      servers = "raftakka-{0..2}."${SERVICE}":4051"
      data-directory = /data/raft
      listen = "0.0.0.0:4051"
      # A pod never starts without its volume, so an empty one is a lost one.
      healing.replace-empty = on
    }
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
  # No pod is ready before 'raftakka init', which needs all three. Updates are one by one all the same.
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
          args: ["node", "/etc/raftakka/node.conf", "--http", "0.0.0.0:9101", "--log-format", "json"]
          env:
            # For commands through 'kubectl exec'.
            - { name: RAFTAKKA_CONFIG, value: /etc/raftakka/node.conf }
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
            name: raftakka-settings
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 10Gi
