#!/usr/bin/env bash
# Runs the settings and command lines of docs/deployment without a container engine or a service manager: each server has its own
# address and host name, an unprivileged user, and a read-only root file system. Needs root.
#
#   tests/campaigns/operations/deployment.sh
source "$(dirname "$0")/cluster.sh"
if [ -z "${RAFTAKKA_JOURNAL:-}" ]; then
  dotnet publish "$root/src/RaftAkka.Persistence.Server" -c Release -o "$work/journal" -v quiet
  export RAFTAKKA_JOURNAL=$work/journal/raftakka-journal
fi
publish_shop
isolate "$@"
files=$root/docs/deployment

# Changes of /etc and /opt stay in this namespace.
mkdir /run/etc /run/overlay
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/overlay none /etc
mkdir "$work/opt"
cp -r "$(dirname "$RAFTAKKA")" "$work/opt/raftakka"
mount --bind "$work/opt" /opt
mkdir -p /etc/raftakka
service=$(sed -n 's/^ *value: //p' "$files/kubernetes.yaml" | sed 's/$(POD_NAMESPACE)/prod/')
for n in 1 2 3; do echo "10.0.0.$n n$n raftakka-$((n - 1)).$service $service"; done >>/etc/hosts
echo 'multi on' >/etc/host.conf
echo 'hosts: files' >/etc/nsswitch.conf

# The secret is where the manifests mount it. systemd would pass it in a folder of its own, which a unit calls %d.
mkdir -p /run/secrets/{raftakka,shop}
"$RAFTAKKA" secret | tee /run/secrets/{raftakka,shop}/secret >/dev/null

# The volume is at /var/lib/raftakka in all cases, because this machine may have no /data to mount it on.
move_volume() { sed -i 's#= /data#= /var/lib/raftakka#' "/etc/raftakka/$1"; }
day() { date --utc --date "$1" +%F; }
words_after() { sed -n "s/^ *$1//p" "$files/$2" | tr -d '[]",'; }
variables_of_pod() { sed -n 's/^ *- { name: \(.*\), value: \(.*\) }/\1=\2/p' "$files/$1" | tr -d '"'; }
variables_of_unit() { words_after Environment= "$1" | sed 's#%d#/run/secrets/shop#'; }

# run_init_of_unit FILE: runs the command in that unit's comment on the first machine.
run_init_of_unit() {
  eventually ip netns exec n1 env "PATH=/opt/raftakka:/opt/raftakka-journal:$PATH" \
    $(sed -n 's/^#   \(.* init .*\)/\1/p' "$files/$1" | sed 's#/etc/[a-z]*/secret#/run/secrets/shop/secret#')
}

# check_unit FILE: systemd rates its exposure from 0 to 10, and the threshold is in tenths.
check_unit() {
  systemd-analyze verify "$files/$1"
  systemd-analyze security --offline=true --threshold 15 "$files/$1" | tail -n 1
}

# contain N HOSTNAME VOLUME [VARIABLE=VALUE] COMMAND...
# Engines and systemd always set HOME. .NET's TLS needs that name, but not the folder.
contain() {
  install -d -m 700 -o 1654 "$work/$3/raftakka"
  ip netns exec "n$1" unshare --uts \
    sh -ec 'hostname "$1"; shift; mount --bind "$0" /var/lib; mount -o remount,bind,ro /; cd /; exec "$@"' "$work/$3" "$2" \
    setpriv --reuid 1654 --regid 1654 --clear-groups --no-new-privs env -u TMPDIR HOME=/nonexistent "${@:4}" >>"$work/$3.log" 2>&1 &
  nodes[$1]=$!
}

# The servers' variables, which a command also has in their container.
variables=""
inside() { ip netns exec n1 env "SERVICE=$service" RAFTAKKA_CONFIG=/etc/raftakka/node.conf $variables "$RAFTAKKA" "$@"; }

IFS=: read -r source target _ < <(words_after 'x-settings: &settings ' compose.yaml)
cp "$files/$source" "$target"
move_volume node.conf
of_compose="$(sed -n 's/^ *\(.*\): ${RAFTAKKA_SECRET:.*/\1/p' "$files/compose.yaml")=$(cat /run/secrets/raftakka/secret)"
variables=$of_compose
for n in 1 2 3; do contain "$n" "n$n" "compose$n" $variables /opt/raftakka/raftakka $(words_after CMD Containerfile); done
inside init
ready 1 2 3
inside put greeting hello
for n in 1 2 3; do stop "$n"; done
ok "compose.yaml, with the command of Containerfile"

# pod N ORDINAL
pod() {
  contain "$1" "raftakka-$2" "pod$2" "SERVICE=$service" $variables /opt/raftakka/raftakka $(words_after args: kubernetes.yaml)
}
admin() { eventually inside "$@" --seed "$service:4051"; }

awk '/^---/ { exit } /\.conf: \|$/ { file = "/etc/raftakka/" substr($1, 1, length($1) - 1) }
  file && /^    / { print >file }' "$files/kubernetes.yaml"
move_volume node.conf
variables=$(variables_of_pod kubernetes.yaml)
for n in 1 2 3; do pod "$n" $((n - 1)); done
eventually answers 1 /health/live
if answers 1 /health/ready >/dev/null; then fail "a pod is ready before init"; fi
inside init
ready 1 2 3
stop 3
sed -i 's/^10.0.0.3 /10.0.0.4 /' /etc/hosts
pod 4 2
ready 4
admin transfer raftakka-2
admin put greeting hello
if variables="" inside get greeting --timeout 3s 2>/dev/null; then fail "a client without the secret has read a key"; fi
ok "kubernetes.yaml, also after a pod has got a new IP address"

# From here on, the steps of docs/operating/kubernetes.md.
crash 1
rm -r "$work/pod0"
pod 1 0
ready 1
admin transfer raftakka-0.gen2
stop 2
admin cas greeting hello again   # The quorum needs the new server.
pod 2 1
ready 2
ok "kubernetes.yaml, after a lost volume"

echo "10.0.0.3 raftakka-3.$service $service" >>/etc/hosts
for id in raftakka-3 raftakka-3.gen2; do
  pod 3 3
  ready 3
  admin transfer "$id"
  admin member remove "$id"
  stop 3
  rm -r "$work/pod3"
done
stop 1
admin cas greeting again last   # The first address of the seed is down.
for n in 2 4; do stop "$n"; done
ok "kubernetes.yaml, with one more server and one less, twice"

# A cluster with the ids and members of the manifest of 0.2.0, whose pods then get the one file.
rm -r "$work"/pod?
members=$(for n in 0b 1 2; do echo "{ id = raftakka-$n, address = \"raftakka-${n%b}.$service:4051\" }"; done)
echo "raft { cluster-id = demo, data-directory = /var/lib/raftakka/raft, members = [$members] }" >/etc/raftakka/old.conf
for place in 1:0b 2:1 4:2; do
  id=${place#*:}
  contain "${place%:*}" "raftakka-${id%b}" "pod${id%b}" $variables "RaftNode__InitializeUntil=$(day tomorrow)" \
    /opt/raftakka/raftakka node /etc/raftakka/old.conf --id "raftakka-$id"
done
admin put greeting before
for place in 4:2 2:1 1:0; do
  stop "${place%:*}"
  pod "${place%:*}" "${place#*:}"
  ready "${place%:*}"
done
admin transfer raftakka-0b
admin cas greeting before after
for n in 1 2 4; do stop "$n"; done
sed -i '/raftakka-3/d; s/^10.0.0.4 /10.0.0.3 /' /etc/hosts
ok "kubernetes.yaml, over a cluster with ids in its files"

check_unit raftakka.service
variables=$(variables_of_unit raftakka.service)
echo 'raft { cluster-id = demo, id = n1, members = [{ id = n1, address = "n1:4051" }] }' >/etc/raftakka/node.conf
contain 1 n1 service $variables $(words_after ExecStart= raftakka.service)
run_init_of_unit raftakka.service
eventually inside put --seed n1:4051 greeting hello
stop 1
ok "raftakka.service"

# The same with the files that make it a journal.
cp -r "$(dirname "$RAFTAKKA_JOURNAL")" /opt/raftakka-journal
journal() { eventually ip netns exec n1 env $variables /opt/raftakka-journal/raftakka-journal "$@" --seed n1:4051; }

cp "$files/$source" "$target"
move_volume node.conf
variables=$of_compose
for n in 1 2 3; do
  contain "$n" "n$n" "journal$n" $variables CLUSTER_ID=journal \
    "/opt/raftakka-journal/$(words_after entrypoint:. compose-journal.yaml)" $(words_after command: compose-journal.yaml)
done
journal init
ready 1 2 3
journal purge
for n in 1 2 3; do stop "$n"; done
ok "compose-journal.yaml"

echo 'raft { id = n1, members = [{ id = n1, address = "n1:4051" }] }' >/etc/raftakka/node.conf
variables=$(variables_of_unit raftakka.service)
contain 1 n1 journal-service $variables $(words_after ExecStart= raftakka-journal.conf)
journal init
journal last-offset
stop 1
ok "raftakka-journal.conf"

# The application's files, with the template.
cp -r "$(dirname "$SHOP")" /opt/shop
mkdir /etc/shop
manifest=$files/kubernetes-application.yaml
service=$(sed -n 's/^ *value: //p' "$manifest" | sed 's/$(POD_NAMESPACE)/prod/')
variables=$(variables_of_pod kubernetes-application.yaml | sed 's#=/data#=/var/lib/raftakka#')
for n in 1 2 3 4; do echo "10.0.0.$n shop$n shop-$((n - 1)).$service"; done >>/etc/hosts
sed -n '/^---/q; /^    /p' "$manifest" >/etc/shop/node.conf

# probe N KIND
probe() {
  curl --silent --noproxy '*' --fail-with-body "http://10.0.0.$1:8080$(sed -n "/$2Probe:/{n; s/.*path: \(.*\),.*/\1/p}" "$manifest")"
}

permit=$(grep -B 2 'key: initialize-until' "$manifest" | sed -n 's/^ *- name: //p')

# copy N [INITIALIZE_UNTIL]
copy() {
  contain "$1" "shop-$(($1 - 1))" "shop$1" "SERVICE=$service" $variables "$permit=${2:-}" \
    env --chdir /opt/shop ./Shop
}

# check_ports N: the network reaches only the ports that the manifest's policy names, and loopback has the private port.
check_ports() {
  local open policy
  open=$(ip netns exec "n$1" ss -Hltn | awk '$4 !~ /^127/ { sub(/.*:/, "", $4); print $4 }' | sort -u | xargs)
  policy=$(grep -oP '\{ port: \K\d+' "$manifest" | sort -u | xargs)
  [ "$open" = "$policy" ] || fail "the open ports are $open, and the policy has $policy"
  ip netns exec "n$1" curl --silent --noproxy '*' 127.0.0.1:5100/raft/health | grep raft-cluster >/dev/null ||
    fail "the private port has no reasons"
}

call() { curl --silent --noproxy '*' --fail-with-body -X "$1" "http://10.0.0.$2:8080/$3"; }
is_waiting() { ip netns exec "n$1" curl --silent --noproxy '*' 127.0.0.1:5100/raft/health | grep InitializeUntil; }

# All three instances run, say what they wait for, and answer no request. With a permit, they need about 5 s to be ready.
check_waiting() {
  local n
  for n in 1 2 3; do eventually is_waiting "$n"; done
  sleep 15
  for n in 1 2 3; do
    probe "$n" liveness >/dev/null || fail "a waiting instance is not live"
    if probe "$n" readiness >/dev/null; then fail "an empty instance is ready without a permit"; fi
  done
  if call GET 1 orders >/dev/null; then fail "an empty instance lists its orders"; fi
}

# check_refusal TEXT VARIABLE: without that variable, an instance ends with one message.
check_refusal() {
  local status=0
  contain 1 shop-0 refused "SERVICE=$service" $variables env --chdir /opt/shop --unset "$2" timeout 120 ./Shop
  wait "${nodes[1]}" || status=$?
  [ "$status" = 2 ] && grep -F "$1" "$work/refused.log" >/dev/null && ! grep '^ *at ' "$work/refused.log" >/dev/null ||
    fail "the refusal '$1' has ended with status $status, or with a stack trace"
  rm -r "$work"/refused*
}

check_refusal 'raftakka-journal secret' RaftCluster__SecretFile
check_refusal 'Servers' RaftCluster__ConfigFile
ok "the template refuses a start without the secret or without the servers"

for n in 1 2; do copy "$n" "$(day tomorrow)"; done
for n in 1 2; do eventually probe "$n" startup; done
probe 1 liveness >/dev/null || fail "a copy without a quorum is not live"
if probe 1 readiness >/dev/null; then fail "a copy is ready before all three run"; fi
for n in 3 4; do copy "$n" "$(day tomorrow)"; done
for n in 1 2 3 4; do eventually probe "$n" readiness; done
check_ports 1
call PUT 1 'orders/apples?amount=30' >/dev/null
stop 4
for n in 3 2 1; do
  stop "$n"
  [ "$n" != 2 ] || rm -r "$work/shop2"
  copy "$n"
  eventually probe "$n" readiness
done
for n in 1 2 3; do crash "$n"; done
for n in 1 2 3; do copy "$n"; done
for n in 1 2 3; do eventually probe "$n" readiness; done
eventually call GET 2 orders/apples
for n in 1 2 3; do crash "$n"; done
ok "kubernetes-application.yaml: a first start, a fourth copy, a rollout, a lost volume, and a crash of all"

# The manifest names no backup target, so nothing tells this from a first start.
rm -r "$work"/shop?
for n in 1 2 3; do copy "$n" "$(day yesterday)"; done
check_waiting
for n in 1 2 3; do stop "$n"; done
ok "kubernetes-application.yaml: after the loss of all volumes, a forgotten date creates no empty cluster"

check_unit application.service
sed -n 's/^#   \(raft {\)/\1/p' "$files/application.service" >/etc/shop/node.conf
variables=$(variables_of_unit application.service | sed 's#/var/lib/shop#/var/lib/raftakka#')
for n in 1 2 3; do
  contain "$n" "shop$n" "unit$n" $variables env --chdir "$(words_after WorkingDirectory= application.service)" \
    $(words_after ExecStart= application.service)
done
check_waiting
run_init_of_unit application.service
for n in 1 2 3; do eventually probe "$n" readiness; done
check_ports 1
for n in 1 2 3; do stop "$n"; done
ok "application.service, which waits for init"
