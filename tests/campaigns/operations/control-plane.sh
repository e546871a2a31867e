# The control plane of Kubernetes for rollout.sh, on the private network of cluster.sh.
# It needs openssl, etcd (Debian's etcd-server), and Kubernetes in the folder KUBERNETES:
#   micromamba create -p ~/.cache/raftakka/kubernetes-1.34 -c conda-forge kubernetes-server=1.34 kubernetes-client=1.34
source "$(dirname "$0")/cluster.sh"
KUBERNETES=${KUBERNETES:-${XDG_CACHE_HOME:-$HOME/.cache}/raftakka/kubernetes-1.34}
[ -x "$KUBERNETES/bin/kube-apiserver" ] || { echo "$KUBERNETES has no Kubernetes. See control-plane.sh." >&2; exit 2; }
export PATH=$KUBERNETES/bin:$PATH KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/kubectl
files=${MANIFESTS:-$root/docs/deployment}
host=10.0.0.100

# daemon PROGRAM ARGUMENT...: it ends with the namespaces.
daemon() { "$@" >"$work/$1.log" 2>&1 & }

start_api_server() {
  local token; token=$(openssl rand -hex 16)
  unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY
  echo "$token,tests,tests,system:masters" >"$work/tokens"
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=tests -addext "subjectAltName=IP:$host" \
    -keyout "$work/kube.key" -out "$work/kube.pem" 2>/dev/null
  {
    kubectl config set-cluster tests --server "https://$host:6443" --certificate-authority "$work/kube.pem" --embed-certs
    kubectl config set-credentials tests --token "$token"
    kubectl config set-context tests --cluster tests --user tests
    kubectl config use-context tests
  } >/dev/null

  daemon etcd --data-dir "$work/etcd"
  daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address "$host" --advertise-address "$host" \
    --tls-cert-file "$work/kube.pem" --tls-private-key-file "$work/kube.key" --token-auth-file "$work/tokens" \
    --authorization-mode RBAC --service-account-issuer tests --service-account-key-file "$work/kube.key" \
    --service-account-signing-key-file "$work/kube.key" --service-cluster-ip-range 203.0.113.0/24 "$@"
  eventually kubectl get --raw /readyz
}

# As with kubeadm, each controller has a service account of its own.
start_controllers() {
  daemon kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
    --use-service-account-credentials "$@"
}

# Nothing provides volumes here, so the scheduler ignores them.
start_scheduler() {
  cat >"$work/scheduler.yaml" <<YAML
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection: { kubeconfig: $KUBECONFIG }
leaderElection: { leaderElect: false }
profiles:
  - plugins:
      multiPoint:
        disabled: [{ name: VolumeBinding }, { name: VolumeZone }, { name: NodeVolumeLimits }]
YAML
  daemon kube-scheduler --config "$work/scheduler.yaml" --secure-port 0 "$@"
}

# add_node NAME: a node without a kubelet, which has room for all pods.
add_node() {
  kubectl create -f - >/dev/null <<YAML
apiVersion: v1
kind: Node
metadata: { name: $1, labels: { kubernetes.io/hostname: $1 } }
status: { allocatable: { cpu: "32", memory: 128Gi, pods: "110" } }
YAML
  kubectl taint node "$1" node.kubernetes.io/not-ready- >/dev/null
}
