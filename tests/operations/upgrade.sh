#!/usr/bin/env bash
# Upgrades a cluster from an earlier version to the working tree, one server after the other and under load.
#
#   tests/operations/upgrade.sh [COMMIT | EXECUTABLE]     the earlier version; default: HEAD~1
source "$(dirname "$0")/cluster.sh"
old=${1:-HEAD~1}
if [ ! -f "$old" ]; then
  git -C "$root" archive --prefix=sources/ "$old" | tar -x -C "$work"
  old=$(publish "$work/sources" previous)
fi
isolate "$(realpath "$old")"
new=$RAFTAKKA

# A server that was away then needs a snapshot.
settings="snapshots { every-entries = 100, keep-entries = 10, keep = 1 }"

# leads N: the server becomes the leader, and the client of each version reads what the other one wrote.
leads() {
  eventually raftakka transfer "n$1"
  client=$old raftakka put from-old "$1-$((++round))" 2>>"$work/client.log" || fail "the old client's write"
  client=$new raftakka put from-new "$1-$round" 2>>"$work/client.log" || fail "the new client's write"
  [ "$(client=$new raftakka get from-old) $(client=$old raftakka get from-new)" = "$1-$round $1-$round" ] || fail "reads from n$1"
}

count() { grep --count "$2" "$work/n$1.log" || true; }
exceeds() { [ "$(count "$1" "$2")" -gt "$3" ]; }

# installs N EXECUTABLE LEADER: the server stays away until the leader has compacted its log, and gets the leader's snapshot.
installs() {
  local before
  stop "$1"
  before=$(count "$1" "which the leader sent")
  eventually exceeds "$3" "wrote the snapshot" $(($(count "$3" "wrote the snapshot") + 2))
  eventually raftakka transfer "n$3"
  start "$1" "$2"
  eventually exceeds "$1" "which the leader sent" "$before"
  ready "$1"
}

restart() { stop "$1"; start "$1" "$2"; ready "$1"; }

round=0
for n in 1 2 3; do start "$n" "$old"; done
ready 1 2 3
"$old" bench --seed "$(address 2)" --rate 100 --keys 100000 --seconds 3600 >"$work/bench.log" 2>&1 &
load=$!

leads 2
installs 1 "$new" 2;  ok "a new server starts from old data, and installs an old leader's snapshot"
leads 1;              ok "a new leader serves with old followers"
installs 3 "$old" 1;  ok "an old server installs a new leader's snapshot"
restart 1 "$old";     ok "an upgraded server goes back to the old version"
restart 1 "$new"
restart 2 "$new"
leads 3;              ok "an old leader serves with new followers"
raftakka status
restart 3 "$new"
leads 3;              ok "all servers are upgraded"

kill "$load"
wait "$load" || true   # The status is that of the signal.
grep "all acknowledged writes are present" "$work/bench.log" || fail "the writes during the upgrade"
