# Three servers in Kubernetes. Push the image (see Containerfile), and replace its name below.
# Create the secret, which turns on TLS:
#   raftakka secret | kubectl create secret generic raftakka-secret --from-file=secret=/dev/stdin
# Apply this file. The pods are not ready until you found the cluster, once and by hand:
#   kubectl exec raftakka-0 -- raftakka init
# docs/operating/kubernetes.md says why no Job may do that, and how to scale and upgrade.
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
# Give your clients' pods the label raftakka-client: "true", in any namespace. The HTTP port has no login, so name the
# namespace of your monitoring here. Kubernetes' own probes always pass.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: raftakka
spec:
  podSelector:
    matchLabels:
      app: raftakka
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 4051 }]
      from:
        - podSelector: { matchLabels: { app: raftakka } }
        - podSelector: { matchLabels: { raftakka-client: "true" } }
          namespaceSelector: {}
    - ports: [{ port: 9101 }]
      from:
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } }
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
# Lets a rollout stop a running pod only while all pods are ready. By itself, the controller of a Parallel set waits only for
# pods with higher numbers, and ignores the disruption budget. These two objects need Kubernetes 1.30, and serve all namespaces.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: raftakka-rollouts
spec:
  paramKind: { apiVersion: apps/v1, kind: StatefulSet }
  matchConstraints:
    objectSelector:
      matchLabels:
        app: raftakka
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
  name: raftakka-rollouts
spec:
  policyName: raftakka-rollouts
  paramRef: { name: raftakka, parameterNotFoundAction: Allow }
  validationActions: [Deny]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftakka
spec:
  serviceName: raftakka
  replicas: 3
  # No pod is ready before 'raftakka init', which needs all three.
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
      automountServiceAccountToken: false
      # With the container's settings below, this meets the Pod Security Standard "restricted".
      securityContext:
        seccompProfile: { type: RuntimeDefault }
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch   # Otherwise each mount opens the data to the group.
      topologySpreadConstraints:
        # Three servers never share a node. More servers share one only if each of at least three nodes has a server.
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          minDomains: 3
          nodeTaintsPolicy: Honor   # Otherwise a node that takes no pods would count as one without a server.
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app: raftakka
        # With one server in each of three zones, the cluster survives the loss of a zone. If all nodes have this label,
        # DoNotSchedule makes that a rule.
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: raftakka
      containers:
        - name: raftakka
          image: raftakka:0.9.0
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
          args: ["node", "/etc/raftakka/node.conf", "--http", "0.0.0.0:9101", "--log-format", "json"]
          env:
            - { name: RAFTAKKA_SECRET_FILE, value: /run/secrets/raftakka/secret }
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
            - { name: secret, mountPath: /run/secrets/raftakka, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          configMap:
            name: raftakka-settings
        - name: secret
          secret: { secretName: raftakka-secret, defaultMode: 0440 }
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
