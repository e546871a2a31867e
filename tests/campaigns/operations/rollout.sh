#!/usr/bin/env bash
# No rollout of a manifest in docs/deployment stops a server while another is down, and starts, restarts and scaling still work.
# A manifest also scales beyond its nodes. The namespaces enforce the Pod Security Standard "restricted".
# The API server, the controllers and the scheduler are real.
# There is no kubelet: the script reports the pods' states in its place.
#
#   tests/campaigns/operations/rollout.sh [FLAG...]
#
# The flags go to all three programs, such as --feature-gates=MaxUnavailableStatefulSet=true. MANIFESTS names another folder of
# manifests. control-plane.sh says what to install.
source "$(dirname "$0")/control-plane.sh"
RAFTAKKA=unused isolate "$@"
flags=$*
start_api_server "$@"
start_controllers --controllers statefulset,serviceaccount,disruption "$@"

# report STATE ORDINAL...: a pod that is "up" is ready, and one that is "down" runs but is not ready.
report() {
  local phase=Running ready=False container='"running": {}' n
  case $1 in
    up) ready=True ;;
    crashing) container='"waiting": { "reason": "CrashLoopBackOff" }' ;;
    evicted) phase=Failed ;;
  esac
  for n in "${@:2}"; do
    eventually kubectl patch pod "$name-$n" --subresource status --patch '{ "status": {
      "phase": "'$phase'", "conditions": [{ "type": "Ready", "status": "'$ready'" }],
      "containerStatuses": [{ "name": "'"$name"'", "state": { '"$container"' } }] } }'
  done
}

set_has() { [ "$(kubectl get statefulset "$name" -o "jsonpath={$1}")" = "$2" ]; }
change() { kubectl patch statefulset "$name" --patch "{ \"spec\": { $1 } }" >/dev/null; }
image() { echo "\"template\": { \"spec\": { \"containers\": [{ \"name\": \"$name\", \"image\": \"$1\" }] } }"; }

# Prints each pod's image, without its tag. A pod that was created after its last report gets a star.
pods() {
  kubectl get pods -o jsonpath='{range .items[*]}{.spec.containers[0].image}{.status.phase} {end}' |
    sed 's/Running//g; s/Pending/*/g; s/:[0-9.]*//g; s/ $//'
}

# The controller stops a pod before it writes the status. So once it has corrected a wrong status, it has had its turn.
await_turn() {
  kubectl patch statefulset "$name" --subresource status --patch '{ "status": { "updateRevision": "wrong" } }' >/dev/null
  eventually is_corrected
}
is_corrected() { ! set_has .status.updateRevision wrong; }

# expect PODS WHAT: the pods get there without help, and the controller leaves them so.
expect() {
  local end=$((SECONDS + 30))
  until [ "$(pods)" = "$1" ] || [ "$SECONDS" -gt "$end" ]; do sleep 0.2; done
  await_turn
  await_turn
  [ "$(pods)" = "$1" ] || { echo "FAILED  $manifest: $2: the pods are '$(pods)', not '$1'" >&2; exit 1; }
  ok "$manifest: $2"
}

check_rollouts() {
  report up 0 1 2
  report down 0
  change "$(image v2)"
  expect "$name $name $name" "a rollout does not begin while a server is down"
  report down 2
  expect "$name $name $name" "nor does it stop a second server that is not ready, but may vote"
  report up 2 0
  expect "$name $name v2*" "it begins by itself when all are ready"
  report down 0
  report up 2
  expect "$name $name v2" "it pauses when a server goes down meanwhile"

  change "$(image v3)"
  report up 0
  expect "$name $name v3*" "a newer rollout overtakes it"
  report up 2
  expect "$name v3* v3" "the second pod follows"
  report up 1
  expect "v3* v3 v3" "the third pod follows"
  report up 0
}

# With this gate, the controller replaces no pod while one is not ready, not even that pod.
help_gated_controller() { [[ $flags != *MaxUnavailableStatefulSet=true* ]] || kubectl delete pod "$name-2" >/dev/null; }

check_bad_release() {
  change "$(image bad)"
  expect "v3 v3 bad*" "a bad release takes one pod"
  report crashing 2
  kubectl rollout undo "statefulset/$name" >/dev/null
  help_gated_controller
  expect "v3 v3 v3*" "rollout undo replaces a pod that crashes"
  report down 2
  change "$(image cure)"
  expect "v3 v3 v3" "a pod that runs but is not ready waits for the operator"
  kubectl delete pod "$name-2" >/dev/null
  expect "v3 v3 cure*" "it gets the change when it is deleted"
  change "$(image v3)"
  help_gated_controller
  expect "v3 v3 v3*" "a pod that has not started is replaced"
  report up 2
}

check_scaling_and_restarts() {
  change '"replicas": 4'
  expect "v3 v3 v3 v3*" "a pod is added"
  report up 3
  report down 0
  change "\"replicas\": 3, $(image v4)"
  expect "v3 v3 v3" "a ready pod that is scaled away does not make up for a server that is down"

  report evicted 1
  expect "v3 v4* v3" "an evicted pod is replaced while a server is down"
  kubectl delete pods --all >/dev/null
  expect "v4* v4* v4*" "all pods restart at once"
  report down 0 1 2
  change '"replicas": 0'
  expect "" "all pods stop without a quorum"
}

# The API server loads a new policy about a second later. This asks as a controller manager without service accounts would.
is_guarded() {
  local answer
  answer=$(kubectl delete pod "$name-0" --dry-run=server --as system:kube-controller-manager --as-group system:masters 2>&1)
  [[ $answer == *"denied request"* ]]
}

# check MANIFEST NAME KUBECTL_ARGUMENT...
check() {
  manifest=$1 name=$2
  kubectl create namespace "${manifest%.yaml}" >/dev/null
  kubectl label namespace "${manifest%.yaml}" pod-security.kubernetes.io/{enforce,warn}=restricted >/dev/null
  kubectl config set-context --current --namespace "${manifest%.yaml}" >/dev/null
  eventually kubectl get serviceaccount default
  if kubectl run plain --image plain --dry-run=server &>/dev/null; then fail "the namespace admits an unrestricted pod"; fi
  kubectl apply --validate=strict --warnings-as-errors "${@:3}" >/dev/null
  expect "$name* $name* $name*" "a first start has all pods before any is ready"
  report down 0
  if kubectl get validatingadmissionpolicy "$name-rollouts" &>/dev/null; then eventually is_guarded; fi
  check_rollouts
  check_bad_release
  check_scaling_and_restarts
}

# Prints the number of pods on each node that has any, and a question mark for each pod that the scheduler has refused.
# A pod that the scheduler has not yet judged prints nothing. The arguments go to kubectl.
placement() {
  local pods
  pods=$(kubectl get pods "$@" -o jsonpath='{range .items[*]}{.spec.nodeName}:{.status.conditions[*].reason}{"\n"}{end}')
  { awk -F: '$1 { n[$1]++ } END { for (node in n) print n[node] }' <<<"$pods" | sort; sed -n 's/^:Unschedulable$/?/p' <<<"$pods"; } | xargs
}

# expect_placement PATTERN WHAT [KUBECTL_ARGUMENT...]
expect_placement() {
  local end=$((SECONDS + 30))
  until [[ $(placement "${@:3}") =~ ^$1$ ]]; do
    [ "$SECONDS" -lt "$end" ] || { echo "FAILED  $manifest: $2: the placement is '$(placement "${@:3}")', not '$1'" >&2; exit 1; }
    sleep 0.2
  done
  ok "$manifest: $2"
}

may_evict() {
  echo "{ \"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": { \"name\": \"$1\" } }" |
    kubectl create --raw "/api/v1/namespaces/${manifest%.yaml}/pods/$1/eviction?dryRun=All" -f -
}
is_stopping() { [ -n "$(kubectl get pod "$1" -o 'jsonpath={.metadata.deletionTimestamp}')" ]; }

check_drain() {
  local first=(--selector 'apps.kubernetes.io/pod-index in (0, 1, 2)') node
  node=$(kubectl get pod "$name-0" -o 'jsonpath={.spec.nodeName}')
  kubectl cordon "$node" >/dev/null
  kubectl taint node "$node" node.kubernetes.io/unschedulable:NoSchedule >/dev/null   # As the controller of nodes would.
  kubectl delete pod "$name-0" --force &>/dev/null
  expect_placement '1 1 \?' "the server of a drained node does not move in with another" "${first[@]}"
  kubectl uncordon "$node" >/dev/null
  kubectl taint node "$node" node.kubernetes.io/unschedulable- >/dev/null
  expect_placement '1 1 1' "it returns to its node" "${first[@]}"
}

# check_placement MANIFEST NAME, after its other checks. Without a kubelet, only force removes a pod that has a node.
check_placement() {
  manifest=$1 name=$2
  local node
  kubectl config set-context --current --namespace "${manifest%.yaml}" >/dev/null
  for node in control-plane a b; do add_node "$node"; done
  kubectl taint node control-plane node-role.kubernetes.io/control-plane:NoSchedule >/dev/null
  change '"replicas": 3'
  expect_placement '1 1 \?' "on two nodes, the third server waits"
  add_node c
  expect_placement '1 1 1' "on three nodes, each server has its own"
  check_drain

  change '"replicas": 5'
  expect_placement '(1 2 2|1 1 3)' "five pods run on three nodes"
  report up 0 1 2 3 4
  eventually may_evict "$name-0"
  ok "$manifest: a node can then be drained"

  # In the store's manifest, all five pods are servers, so any of them may share a node.
  [ "$manifest" = kubernetes.yaml ] || check_drain
  report up 0

  change "$(image v5)"
  eventually is_stopping "$name-4"
  ok "$manifest: a rollout of five pods begins"
  kubectl delete statefulset "$name" >/dev/null
  kubectl delete pods --all --force &>/dev/null
  kubectl delete nodes --all >/dev/null
}

mkdir "$work/journal"
cp "$files"/kubernetes{,-journal}.yaml "$work/journal"
sed -n 's/^#   \(resources\|patches\)/\1/p' "$files/kubernetes-journal.yaml" >"$work/journal/kustomization.yaml"

check kubernetes.yaml raftakka -f "$files/kubernetes.yaml"
check kubernetes-journal.yaml raftakka -k "$work/journal"
check kubernetes-application.yaml shop -f "$files/kubernetes-application.yaml"

start_scheduler "$@"
check_placement kubernetes-application.yaml shop
check_placement kubernetes.yaml raftakka
