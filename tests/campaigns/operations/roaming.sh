#!/usr/bin/env bash
# Moves the machine of running clients: from no route to an address, to another address, and to a separate
# interface for each server. A watch, a lock and a load must go on. Once over IPv4, once over IPv6 with TLS.
#
#   tests/campaigns/operations/roaming.sh [EXECUTABLE]     the servers' version; default: that of the clients
source "$(dirname "$0")/cluster.sh"
isolate ${1:+"$(realpath "$1")"}
servers=${1:-$RAFTAKKA}

# Namespace n4 is the clients' machine. host NETWORK N prints an IP address, and the servers are in network 0.
host() { if [ "$family" = 4 ]; then echo "10.0.$1.$2"; else echo "fd0$1::$2"; fi; }
address() { if [ "$family" = 4 ]; then echo "$(host 0 "$1"):4051"; else echo "[$(host 0 "$1")]:4051"; fi; }
assign() {
  if [ "$family" = 4 ]; then ip -netns "$1" address replace "$3/24" dev "$2"
  else ip -netns "$1" address replace "$3/64" dev "$2" nodad; fi
}
leave() { ip -netns n4 address flush dev eth0; }

# roam NAME VERB ARGUMENT...: a client on that machine, in the background.
roam() {
  ip netns exec n4 "$RAFTAKKA" "$2" --seed "$(address 1)" --seed "$(address 2)" --seed "$(address 3)" "${@:3}" \
    >"$work/$1.out" 2>"$work/$1.log" &
  clients[$1]=$!
}

# delivers KEY: the watch shows a new key.
delivers() {
  raftakka put "roaming/$1" yes --timeout 1m 2>"$work/writer.log" || fail "the write of $1"
  written+=("roaming/$1")
  eventually grep "roaming/$1" "$work/watch.out"
}

is_loaded() { [ -n "$(raftakka list bench)" ]; }

secure() {
  "$RAFTAKKA" cert ca --dir "$work/tls"
  "$RAFTAKKA" cert node server "[$(host 0 1)]" "[$(host 0 2)]" "[$(host 0 3)]" --dir "$work/tls"
  "$RAFTAKKA" cert client app --dir "$work/tls"
  tls() { echo "tls { enabled = on, certificate = tls/$1.pem, key = tls/$1.key, authorities = [tls/ca.pem] }"; }
  settings="$(tls server)
    tls.access = [{ names = [\"CN=server\"], roles = [peer] }, { names = [\"CN=app\"], roles = [admin, read, write] }]"
  echo "raft { cluster-id = demo, $(tls app) }" >"$work/app.conf"
  export RAFTAKKA_CONFIG=$work/app.conf
}

journey() {
  local -A clients
  local written=() name="IPv$family${settings:+ with TLS}" n
  for n in 1 2 3; do assign "n$n" eth0 "$(host 0 "$n")"; start "$n" "$servers"; done
  ready 1 2 3

  leave
  roam watch watch --from-revision 1 --timeout 2m roaming/
  roam lock lock --timeout 2m job
  roam put put key value --timeout 2s
  if wait "${clients[put]}"; then fail "a client without a route has written"; fi
  assign n4 eth0 "$(host 0 50)"
  delivers first
  eventually grep . "$work/lock.out"
  ok "$name: clients that started without a route"

  roam bench bench --rate 20 --seconds 25 --timeout 1m
  eventually is_loaded
  leave
  assign n4 eth0 "$(host 0 51)"
  delivers second
  ok "$name: a new address"

  # No server has a route to another server's link.
  for n in 1 2 3; do
    ip -netns n4 link add "to$n-$family" up type veth peer name "direct$family" netns "n$n"
    ip -netns "n$n" link set "direct$family" up
    assign "n$n" "direct$family" "$(host "$n" 1)"
    assign n4 "to$n-$family" "$(host "$n" 2)"
    ip -netns n4 route add "$(host 0 "$n")" via "$(host "$n" 1)"
  done
  leave
  for n in 1 2 3; do
    eventually raftakka transfer "n$n"
    delivers "from-n$n"
  done
  ok "$name: a separate interface for each server"

  wait "${clients[bench]}" || fail "bench ended with status $?: $(cat "$work/bench.out")"
  kill "${clients[lock]}" "${clients[watch]}" || fail "a client has ended"
  wait "${clients[lock]}" || fail "the lock ended with status $?"
  wait "${clients[watch]}" || true
  [ "$(grep --only-matching 'roaming/[a-z0-9-]*' "$work/watch.out" | xargs)" = "${written[*]}" ] ||
    fail "the watch showed: $(cat "$work/watch.out")"
  ok "$name: the lock was held throughout, the load was verified, and the watch showed each change once"
  for n in 1 2 3; do stop "$n"; rm -r "$work/n$n"; done
}

family=4
journey
family=6
ip address add "$(host 0 100)/64" dev switch nodad
secure
journey
