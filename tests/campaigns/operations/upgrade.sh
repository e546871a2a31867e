#!/usr/bin/env bash
# Upgrades a cluster from an earlier version to the working tree, one server after the other. Meanwhile,
# clients of the earlier version write, watch every revision, and keep a lease.
#
#   tests/campaigns/operations/upgrade.sh [--short] [COMMIT | EXECUTABLE]     the earlier version; default: the last release
#
# --short only upgrades all three servers and takes them back, under the writes.
# The build of a commit stays in ~/.cache/raftakka. If git lacks the commit, the exit status is 77.
source "$(dirname "$0")/cluster.sh"
short=
if [ "${1:-}" = --short ]; then short=--short; shift; fi
if [[ $# -gt 1 || ${1:-} = -* ]]; then echo "usage: $0 [--short] [COMMIT | EXECUTABLE]" >&2; exit 2; fi

# build COMMIT FOLDER: builds as cheaply as up.sh does. The folder appears only when it is complete.
build() {
  local tool=$work/sources/src/RaftAkka.Tool unfinished
  "$root/tests/compatibility/sources.sh" "$1" "$work/sources"
  dotnet build "$tool" -c Release --nologo -v quiet -p:RunAnalyzers=false -p:Nullable=annotations \
    -p:NuGetAudit=false -p:GenerateDocumentationFile=false -p:DebugType=none -p:ProduceReferenceAssembly=false

  mkdir -p "$(dirname "$2")"
  unfinished=$(mktemp -d "$2.XXXXXX")
  cp -r "$tool"/bin/Release/*/. "$unfinished"
  mv -T "$unfinished" "$2" 2>/dev/null || rm -r "$unfinished"   # Another run was faster.
}

old=${1:-513d23fc}
if [ ! -f "$old" ]; then
  if ! commit=$(git -C "$root" rev-parse --quiet --verify "$old^{commit}" 2>/dev/null); then
    echo "The upgrade is not checked: git lacks the commit $old. It needs a clone with the whole history." >&2
    exit 77
  fi
  cached=${XDG_CACHE_HOME:-$HOME/.cache}/raftakka/release-$commit
  [ -d "$cached" ] || build "$commit" "$cached"
  old=$cached/raftakka
fi
isolate $short "$(realpath "$old")"
new=$RAFTAKKA

# A server that was away then needs a snapshot.
settings="snapshots { every-entries = 50, keep-entries = 10, keep = 1 }"

call() { client=$1 raftakka "${@:2}" --timeout 1m 2>>"$work/client.log"; }

# leads N: the server becomes the leader, and the client of each version sees what the other one wrote.
leads() {
  local value=$1-$((++round))
  eventually raftakka transfer "n$1"
  call "$old" put shared "$value" || fail "the old client's write"
  call "$new" cas shared "$value" "$value-new" || fail "the new client's compare-and-swap"
  [ "$(call "$old" get shared)" = "$value-new" ] || fail "the old client's read from n$1"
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

shows() { { raftakka status || true; } | grep "$1"; }

# loads COMMAND...: starts the old client's writes. The command shows whether they arrive.
# On a busy machine, bench can give up on its first look at the cluster.
loads() {
  if ! kill -0 "${load:-}"; then
    "$old" bench --seed "$(address 2)" --rate 25 --keys 100000 --value-bytes 32 --seconds 3600 \
      --timeout 1m >"$work/bench.log" 2>&1 &
    load=$!
  fi
  "$@"
}

check_writes() {
  kill "$load"
  wait "$load" || true   # The status is that of the signal.
  grep "all acknowledged writes are present" "$work/bench.log" || fail "the writes during the upgrade"
  ! grep "; the first: " "$work/bench.log" || fail "some calls during the upgrade"
  ok "no write of the old client failed"
}

check_states() {
  eventually raftakka verify
  ok "all servers have the same state"
}

round=0
for n in 1 2 3; do start "$n" "$old"; done
ready 1 2 3

if [ -n "$short" ]; then
  eventually loads exceeds 2 "wrote the snapshot" 0
  for n in 1 2 3; do restart "$n" "$new"; done

  # The old version then has to start from a snapshot of the new one.
  for n in 1 2 3; do eventually exceeds "$n" "wrote the snapshot" "$(count "$n" "wrote the snapshot")"; done
  ok "all servers are upgraded, and have written a snapshot"

  for n in 1 2 3; do restart "$n" "$old"; done
  ok "all servers are back at the old version"
  check_writes
  check_states
  exit
fi

lease=$(call "$old" lease grant 2m)
call "$old" put --lease "$lease" leased kept
"$old" lease keep --seed "$(address 2)" --timeout 1m "$lease" >"$work/lease.log" 2>&1 &
keeper=$!
"$old" watch --seed "$(address 2)" --timeout 1m --from-revision 1 >"$work/changes.txt" 2>"$work/watch.log" &
eventually loads grep --quiet bench/ "$work/changes.txt"

leads 2
installs 1 "$new" 2;  ok "a new server starts from old data, and installs an old leader's snapshot"
leads 1;              ok "a new leader serves with old followers"
installs 3 "$old" 1;  ok "an old server installs a new leader's snapshot"
restart 1 "$old";     ok "an upgraded server goes back to the old version"
restart 1 "$new"
restart 2 "$new"
leads 3;              ok "an old leader serves with new followers"
eventually raftakka status && cat "$work/last-command.log"
restart 3 "$new"
leads 3;              ok "all servers are upgraded"
installs 2 "$old" 3;  ok "a server still goes back, because nobody has used a new feature"

# n1 and n3 are upgraded, and n2 is not.
stop 1
segments=("$work"/n1/*.seg)
printf 'damage' | dd of="${segments[-1]}" bs=1 seek=100 conv=notrunc status=none
start 1 "$new"
eventually shows n1.gen2
eventually shows "failures tolerated: 1"
ready 1 || fail "the repair after the upgrade"
ok "a damaged server heals beside one of the old version"

check_writes

kill -0 "$keeper" && [ "$(call "$new" get leased)" = kept ] || fail "the old client's lease"
ok "the old client has kept its lease"

call "$new" put last-change yes
eventually grep --quiet last-change "$work/changes.txt"
awk '$1 != NR { exit 1 }' "$work/changes.txt" || fail "the old client's watch has a gap or a repeat"
ok "the old client has watched all $(wc -l <"$work/changes.txt") revisions, each once"

check_states
