# Three instances of the application Shop, as 'dotnet new raftakka' makes it. Push its image, and name that below:
#   dotnet publish app --os linux -t:PublishContainer -p:ContainerRegistry=REGISTRY -p:ContainerRepository=shop -p:ContainerImageTag=1.0.0
# Before you apply this file, create the secret, which turns on TLS between the instances:
#   raftakka-journal secret | kubectl create secret generic shop-secret --from-file=secret=/dev/stdin
# For a new cluster, also enter a date in initialize-until below.
# The private port is only on each pod's loopback: kubectl port-forward shop-0 5100

apiVersion: v1
kind: ConfigMap
metadata:
  name: shop-settings
data:
  # One file for all pods. Each finds itself by its host name, and pods beyond the range are clients of these three.
  node.conf: |
    raft {
      servers = "shop-{0..2}."${SERVICE}":4051"
      listen = "0.0.0.0:4051"
      # A pod never starts without its volume, so an empty one is a lost one.
      healing.replace-empty = on
    }
  # For the first start, enter tomorrow's date as YYYY-MM-DD. Empty pods create a cluster only through that day, in UTC.
  # So the date can stay: later, pods that have lost all volumes wait, and never serve an empty shop.
  initialize-until: ""
  # Set it, and give the pods access to that bucket. Without it, there are no backups.
  # backup-target: s3://BUCKET/PREFIX
---
# Gives each instance a name. The instances need each other's names before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: shop-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: shop
  ports:
    - { name: raft, port: 4051 }
---
# Sends your users' requests to the instances that are ready.
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector:
    app: shop
  ports:
    - { name: http, port: 80, targetPort: http }
---
# Only HTTP is open to all. To run raftakka-journal, give its pod the label shop-operator: "true".
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop
spec:
  podSelector:
    matchLabels:
      app: shop
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8080 }]
    - ports: [{ port: 4051 }, { port: 4052 }]
      from:
        - podSelector: { matchLabels: { app: shop } }
    - ports: [{ port: 4051 }]
      from:
        - podSelector: { matchLabels: { shop-operator: "true" } }
---
# Three servers survive the loss of one.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: shop
---
# Lets a rollout stop a running pod only while all pods are ready. By itself, the controller of a Parallel set waits only for
# pods with higher numbers, and ignores the disruption budget. These two objects need Kubernetes 1.30, and serve all namespaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: shop-rollouts
spec:
  paramKind: { apiVersion: apps/v1, kind: StatefulSet }
  matchConstraints:
    objectSelector:
      matchLabels:
        app: shop
    resourceRules:
      - { apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE] }
  matchConditions:
    - name: by-the-controller
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:statefulset-controller', 'system:kube-controller-manager']
    - name: pod-of-this-set
      expression: oldObject.metadata.ownerReferences.exists(owner, owner.uid == params.metadata.uid)
    - name: not-scaled-away
      expression: int(oldObject.metadata.labels['apps.kubernetes.io/pod-index']) < params.spec.replicas
    - name: pod-runs
      expression: >-
        oldObject.status.phase == 'Running' && oldObject.status.containerStatuses.exists(c, has(c.state.running))
  validations:
    - expression: params.status.observedGeneration == params.metadata.generation
      message: The rollout waits until the controller has counted the ready pods.
    - expression: params.status.?readyReplicas.orValue(0) == params.status.replicas
      message: The rollout waits until all pods are ready. If a pod needs the change to become ready, delete that pod.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: shop-rollouts
spec:
  policyName: shop-rollouts
  paramRef: { name: shop, parameterNotFoundAction: Allow }
  validationActions: [Deny]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  serviceName: shop-nodes
  replicas: 3
  # At the first start, no pod is ready before all three run.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      # A stop usually takes under 10 s. Raise this if you raise stop-delay or the host's ShutdownTimeout.
      # No preStop hook is needed: an instance serves for 5 s after SIGTERM (akka.raft-cluster.stop-delay).
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      # With the container's settings below, this meets the Pod Security Standard "restricted".
      securityContext:
        seccompProfile: { type: RuntimeDefault }
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch   # Otherwise each mount opens the data to the group.
      # Only the servers count, so clients run on any node. When you add servers, extend both lists and raise minDomains.
      topologySpreadConstraints:
        # No two servers share a node.
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          minDomains: 3
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app: shop
            matchExpressions:
              - { key: apps.kubernetes.io/pod-index, operator: In, values: ["0", "1", "2"] }
        # With one server in each of three zones, the cluster survives the loss of a zone. If all nodes have this label,
        # DoNotSchedule makes that a rule.
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: shop
            matchExpressions:
              - { key: apps.kubernetes.io/pod-index, operator: In, values: ["0", "1", "2"] }
      containers:
        - name: shop
          image: shop:1.0.0
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
          env:
            - { name: ASPNETCORE_HTTP_PORTS, value: "8080" }
            - { name: AkkaPort, value: "4052" }
            - { name: RaftCluster__SecretFile, value: /run/secrets/shop/secret }
            - { name: RaftCluster__ConfigFile, value: /etc/shop/node.conf }
            - { name: RaftCluster__DataDirectory, value: /data/raft }
            # The heap gets 50% of the limit, because RocksDB needs memory beside it.
            - { name: DOTNET_GCHeapHardLimitPercent, value: "0x32" }
            # By default, glibc keeps freed memory in up to eight arenas for each core.
            - { name: MALLOC_ARENA_MAX, value: "2" }
            - name: RaftCluster__InitializeUntil
              valueFrom:
                configMapKeyRef: { name: shop-settings, key: initialize-until }
            - name: RaftCluster__BackupTarget
              valueFrom:
                configMapKeyRef: { name: shop-settings, key: backup-target, optional: true }
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: SERVICE
              value: shop-nodes.$(POD_NAMESPACE).svc.cluster.local
          ports:
            - { name: raft, containerPort: 4051 }
            - { name: akka, containerPort: 4052 }
            - { name: http, containerPort: 8080 }
          # Without a request for the processor, busy neighbours could starve an instance until its leases end.
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          # A start can wait a minute for DNS, and then opens the data.
          startupProbe:
            httpGet: { path: /live, port: http }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 150
          # Never the check raft-cluster: it fails in all pods without a quorum. A downed node ends its process by itself.
          livenessProbe:
            httpGet: { path: /live, port: http }
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          # It notices a stop within the 5 s. A degraded instance answers 200, so it holds no rollout back.
          readinessProbe:
            httpGet: { path: /ready, port: http }
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 3
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /etc/shop }
            - { name: secret, mountPath: /run/secrets/shop, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          configMap:
            name: shop-settings
        - name: secret
          secret: { secretName: shop-secret, defaultMode: 0440 }
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 10Gi
