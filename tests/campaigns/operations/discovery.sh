#!/usr/bin/env bash
# Three servers with one file find each other by DNS, with TLS and etcd's API. The log of each is damaged in
# turn. It has to heal, and its endpoint has to serve all keys and their history again. Needs root and etcdctl.
#
#   tests/campaigns/operations/discovery.sh
source "$(dirname "$0")/cluster.sh"
isolate "$@"

# Changes of /etc stay in this namespace.
mkdir /run/etc /run/overlay
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/overlay none /etc
for n in 1 2 3; do echo "10.0.0.$n raft.test"; done >>/etc/hosts
echo 'multi on' >/etc/host.conf
echo 'hosts: files' >/etc/nsswitch.conf

cd "$work"
{
  "$RAFTAKKA" cert ca
  "$RAFTAKKA" cert client operator
  for n in 1 2 3; do "$RAFTAKKA" cert node "n$n" "10.0.0.$n" raft.test; done
} >cert.log 2>&1 || fail "the certificates"

cat >all.conf <<'CONF'
raft {
  cluster-id = demo
  servers = "dns:raft.test:4051"
  data-directory = ${NAME}
  etcd.listen = "0.0.0.0:2379"
  tls {
    enabled = on
    certificate = certificates/${NAME}".pem"
    key = certificates/${NAME}".key"
    authorities = ["certificates/ca.pem"]
    access = [
      { names = ["CN=n1", "CN=n2", "CN=n3"], roles = [peer] }
      { names = ["CN=operator"], roles = [admin, read, write] }
    ]
  }
}
CONF

node() {
  NAME=n$1 ip netns exec "n$1" "$RAFTAKKA" node all.conf --http "10.0.0.$1:9101" >/dev/null 2>>"n$1.log" &
  nodes[$1]=$!
}

admin() { NAME=operator "$RAFTAKKA" "$@" --config all.conf; }

# ctl N ARGUMENT...
ctl() {
  env -u https_proxy -u HTTPS_PROXY ETCDCTL_API=3 timeout 10 etcdctl --endpoints "https://10.0.0.$1:2379" \
    --cacert certificates/ca.pem --cert certificates/operator.pem --key certificates/operator.key "${@:2}"
}

counts() { [ "$(ctl "$1" get --prefix key --keys-only --consistency "$3" | grep --count key)" = "$2" ]; }
replays() { [ "$({ ctl "$1" watch --prefix key --rev 1 || true; } | grep --count PUT)" = "$2" ]; }

for n in 1 2 3; do node "$n"; done
eventually admin init
ready 1 2 3
ok "a cluster from DNS, with TLS"

for n in 1 2 3; do
  eventually ctl "$n" put "key$n" value
  eventually counts "$n" "$n" s
  members=$(ctl "$n" member list | cut -d , -f 1 | sort)
  stop "$n"
  printf 'damage' | dd of="$(ls "n$n"/*.seg | head -1)" bs=1 seek=520 conv=notrunc status=none
  node "$n"
  eventually admin transfer "10.0.0.$n.gen2"
  counts "$n" "$n" l && counts "$n" "$n" s || fail "the keys at endpoint $n"
  replays "$n" "$n" || fail "the history at endpoint $n"
  [ "$(ctl "$n" member list | cut -d , -f 1 | sort)" = "$members" ] || fail "the member ids of etcd's API"
  ok "server $n has healed, and its endpoint serves"
done

admin verify >verify.log 2>&1 || fail "the states"
for n in 1 2 3; do stop "$n"; done
ok "the states are equal"
