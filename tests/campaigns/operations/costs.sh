#!/usr/bin/env bash
# Measures what it costs to watch and to call three servers.
#
#   tests/campaigns/operations/costs.sh logs [SECONDS]   lines and bytes of all logs: idle, with a dead peer (20 s each), for 30 elections
#   tests/campaigns/operations/costs.sh page [SECONDS]   a server's CPU time without viewers of its live page, with one, and with ten
#   tests/campaigns/operations/costs.sh call             the time of one call of the tool; needs hyperfine
source "$(dirname "$0")/cluster.sh"
case ${1:-} in logs | page | call) ;; *) echo "usage: $0 logs|page|call [SECONDS]" >&2; exit 2 ;; esac
isolate "$@"
seconds=${2:-20}

# logged NAME: what the servers have logged since the last call.
logged() {
  cat "$work"/n?.log | wc --lines --bytes | awk -v name="$1" '{ print name ": " $1 " lines, " $2 " bytes" }'
  truncate --size 0 "$work"/n?.log
}

logs() {
  logged "start"
  sleep "$seconds"; logged "idle for $seconds s"
  local first dead
  first=$(leader)
  dead=$((first % 3 + 1))
  crash "$dead"
  eventually grep "has not answered" "$work/n$first.log"
  eventually grep "has not answered" "$work/n$((dead % 3 + 1)).log"
  logged "a peer dies"
  sleep "$seconds"; logged "it stays dead for $seconds s"
  start "$dead"; ready "$dead"; sleep 6; logged "it starts again"
  kill -STOP "${nodes[$dead]}"; sleep "$seconds"; kill -CONT "${nodes[$dead]}"
  sleep 6; logged "it hangs for $seconds s, and continues"
  for round in $(seq 0 29); do eventually raftakka transfer "n$(((first + round) % 3 + 1))"; done
  logged "30 elections by leadership transfer"
}

ticks() { awk '{ print $14 + $15 }' "/proc/${nodes[1]}/stat"; }

page() {
  local viewers=0 before
  for wanted in 0 1 10; do
    for (( ; viewers < wanted; viewers++)); do answers 1 /events >/dev/null & done
    sleep 5
    before=$(ticks)
    sleep "$seconds"
    echo "$viewers viewers: $((($(ticks) - before) * 1000 / $(getconf CLK_TCK) / seconds)) ms of CPU time per second"
  done
}

call() { hyperfine --shell=none --warmup 10 --runs 20 -L verb "put k v,get k,status" "$RAFTAKKA {verb} --seed $(address 1)"; }

for n in 1 2 3; do start "$n"; done
ready 1 2 3
"$1"
