#!/usr/bin/env bash
# Runs every verb that talks to a cluster while servers are down or out of reach, and prints the time, the exit
# status and the text of each answer. It fails if an answer has the wrong status, comes too early or too late,
# or does not name the fault. The arguments choose situations; VERBS is a pattern that chooses commands.
# Default timeouts apply, so all situations take about a quarter of an hour. It needs tc.
# On a busy machine, raise PROMPT_SECONDS: the time for an answer that waits for nothing.
. "$(dirname "$0")/cluster.sh"
isolate "$@"

situations=(healthy one-refuses one-is-silent leader-is-hidden only-leader all-refuse all-are-silent no-route
  unknown-name wrong-cluster wrong-group cut-off stuck slow-link)
[ $# = 0 ] || situations=("$@")
seeds="--seed $(address 1) --seed $(address 2) --seed $(address 3)"

# The timeout that the help states, what the command needs, and the command. n2 leads, and n1 is the first seed.
commands=(
  "60 any    backup --force $work/backup"
  "60 n1     backup --force --server n1 $work/backup-of-n1"
  "60 n1     snapshot n1"
  "60 n3     snapshot n3"
  "60 leader verify"
  "60 leader repair n3"
  "60 leader member add --replica NEW $(address 4)"
  "10 leader member remove NEW"
  "2  any    status"
  "2  any    status --json"
  "10 leader put colour blue"
  "10 leader get colour"
  "10 any    get colour --consistency stale"
  "10 leader cas colour blue blue"
  "10 leader del colour-to-delete"
  "10 leader list col"
  "10 leader txn --then put\\ size\\ large"
  "10 leader watch --from-revision REVISION --limit 1"
  "10 leader lease grant 1m"
  "10 leader lease list"
  "10 leader lease show LEASE"
  "10 leader lease renew LEASE"
  "10 leader lease revoke 999999"
  "10 leader lock door -- true"
  "10 leader lock --no-wait gate -- true"
  "10 leader elect chair --as ann -- true"
  "10 leader elect board"
  "10 leader store show"
  "10 leader store set --history-revisions 5000"
  "10 leader compact 1"
  "10 leader member list"
  "10 leader member update n3 --priority 0"
  "10 leader member promote n3"
  "10 leader transfer n2"
  "10 leader bench --warm-up 100ms --seconds 200ms --keys 1 --in-flight 1"
  "10 leader lease keep LEASE"
  "0  none   page"
)

wrong() { echo "WRONG   $*"; touch "$work/wrong"; }

# ask COMMAND STATUS SECONDS-MIN SECONDS-MAX TEXT: the answer must match TEXT, and claim nothing that it cannot know.
ask() {
  local words answer status=0 began=${EPOCHREALTIME/./} command=${1/LEASE/$lease}
  command=${command/REVISION/$revision}
  read -a words <<<"${command/NEW/$situation}"
  [[ " $1 " = *" -- "* ]] && words=("${words[0]}" $target "${words[@]:1}") || words+=($target)
  answer=$(timeout --foreground --preserve-status "${stop_after:-90}" "$RAFTAKKA" "${words[@]}" 2>&1) || status=$?
  local tenths=$(((${EPOCHREALTIME/./} - began) / 100000))
  printf '%s\n' "$(
    printf '%4d.%d s  status %d  %s\n' $((tenths / 10)) $((tenths % 10)) "$status" "$1"
    head --lines 9 <<<"$answer" | sed 's/^/                  /'
    [[ $status =~ ^($2)$ ]] || wrong "expected the status $2"
    ((tenths >= $3 * 10 && tenths <= $4 * 10)) || wrong "expected $3 to $4 s"
    grep -qE "$5" <<<"$answer" || wrong "expected '$5'"
    [[ $2 = 1 || ! $answer =~ unknown\ reason|Unknown\ server|does\ not\ exist|Nothing\ can\ be ]] || wrong "it claims more than it knows"
  )"
}

# every UNREACHABLE TEXT [STATUS]: runs the commands. Those that need what matches UNREACHABLE must fail with TEXT:
# after their timeout, or at once with STATUS. Commands that wait run beside each other.
every() {
  local line seconds needs command asked=()
  for line in "${commands[@]}"; do
    read -r seconds needs command <<<"$line"
    [[ $command =~ ${VERBS:-.} ]] || continue
    if [[ ! $needs =~ ^($1)$ ]]; then
      case $command in
        page | "lease keep"*) stop_after=$prompt ask "$command" 0 0 $((prompt * 2)) . ;;
        del* | "elect board" | "lease revoke"*) ask "$command" 1 0 "$prompt" "" ;;
        verify) ask "$command" "0|3" 0 $((prompt + 10)) "" ;;
        status) ask "$command" 0 0 $((prompt + 2)) "$2" ;;
        status*) ask "$command" 0 0 $((prompt + 2)) '"quorum":true' ;;
        *) ask "$command" 0 0 "$prompt" "" ;;
      esac
    elif [ -n "${3:-}" ]; then
      ask "$command" "$3" 0 "$prompt" "$2"
    else
      ask "$command" 3 "$seconds" $((seconds + prompt)) "$2" &
      asked+=($!)
      sleep $((prompt / 2))   # A start takes a whole core for a while.
    fi
  done
  [ ${#asked[@]} = 0 ] || wait "${asked[@]}"
}

# The server's answers to these addresses vanish.
mute() { local to; for to in "${@:3}"; do ip -netns "n$2" route "$1" blackhole "$to"; done; }
hide() { local n; for n in "${@:2}"; do mute "$1" "$n" 10.0.0.100/32; done; }
narrow() { tc qdisc add dev port3 root tbf "$@" latency 100ms; }
large() { local n; for n in $(seq "$1"); do raftakka put "large$n" "$(printf '%100000s' x)"; done; } >/dev/null 2>&1
notes() { raftakka status | grep -qE "$1"; }

# follower TEXT: status, the leader's health and the leader's log must all say this about n3.
follower() {
  local end=$((SECONDS + 30))
  # The log waits 10 s before it names a silent server, which is longer than the status waits.
  until { notes "$1" && grep -qE "$1" "$work/n2.log"; } || [ "$SECONDS" -ge "$end" ]; do sleep 1; done
  ask status 0 0 $((prompt + 2)) "$1"
  ask "member list" 0 0 "$prompt" ""
  for n in 2 3; do echo "health of n$n: $(answers "$n" /health/ready 2>&1 || true)"; done
  answers 2 /health/ready | grep -E "$1" >/dev/null || wrong "expected '$1' in the health of n2"
  grep -h warning "$work"/n[23].log | tail --lines 4 || true
  grep -qE "$1" "$work/n2.log" || wrong "expected '$1' in the log of n2"
}

all="any|leader|n1|n3"
prompt=${PROMPT_SECONDS:-4}
for n in 1 2 3; do start "$n"; done
ready 1 2 3
lease=$(raftakka lease grant 1h)

for situation in "${situations[@]}"; do
  echo "== $situation"
  for n in 1 2 3; do : >"$work/n$n.log"; done
  target=$seeds
  ready 1 2 3
  eventually raftakka transfer n2

  # The watch needs a change that no earlier situation has compacted.
  eventually raftakka put colour blue
  revision=$(sed -n 's/^ok, revision //p' "$work/last-command.log")
  case $situation in
    healthy) every - "" ;;
    one-refuses) stop 1; every n1 "nothing listens"; start 1 ;;
    one-is-silent) mute add 1 10.0.0.0/25; every n1 "no answer|not answer"; mute delete 1 10.0.0.0/25 ;;
    leader-is-hidden) hide add 2; every leader "n2.*from here"; hide delete 2 ;;
    only-leader) hide add 1 3; every "n1|n3" "no answer|not answer"; hide delete 1 3 ;;
    all-refuse) for n in 1 2 3; do stop "$n"; done; every "$all" "nothing listens"; for n in 1 2 3; do start "$n"; done ;;
    all-are-silent) hide add 1 2 3; every "$all" "no answer|not answer"; hide delete 1 2 3 ;;
    no-route) ip route add unreachable 10.0.0.0/28; every "$all" "no route"; ip route delete unreachable 10.0.0.0/28 ;;
    unknown-name) target="--seed nowhere.invalid:4051"; every "$all" "does not resolve" ;;
    wrong-cluster) target="$seeds --cluster other"; every "$all|none" "demo" 1 ;;
    wrong-group)
      echo 'raft { cluster-id = demo, group = other }' >"$work/other.conf"
      target="$seeds --config $work/other.conf"; every "$all" "group" ;;
    cut-off) partition add 3; follower "n3.* has not answered"; partition delete 3 ;;
    stuck) narrow rate 1gbit burst 1400; large 1; follower "n3 is stuck"; tc qdisc delete dev port3 root ;;
    slow-link) narrow rate 200kbit burst 4000; large 10; follower "n3 is catching up"; tc qdisc delete dev port3 root ;;
    *) fail "unknown situation '$situation'" ;;
  esac
done

[ ! -e "$work/wrong" ] || { echo "FAILED  some answers are wrong" >&2; exit 1; }
ok "every answer is right"
