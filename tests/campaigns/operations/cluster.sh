# What the scripts in this folder share: servers n1, n2, … with a network interface each, on a private network.
# They need Linux, iproute2 and curl, and either root or unprivileged user namespaces.
# RAFTAKKA names a published executable; without it, the working tree is published.
set -eu -o pipefail
root=$(realpath "$(dirname "$0")/../../..")
declare -A nodes
settings=""

if [ -z "${RAFTAKKA_WORK:-}" ]; then
  RAFTAKKA_WORK=$(mktemp -d)
  trap 'rm -rf "$RAFTAKKA_WORK"' EXIT
fi
work=$RAFTAKKA_WORK

# publish SOURCES NAME: prints the path of the executable.
publish() { dotnet publish "$1/src/RaftAkka.Tool" -c Release -o "$work/$2" -v quiet >&2 && echo "$work/$2/raftakka"; }

# Sets SHOP to the executable of the template's application, unless it is set. The user's templates and packages stay as they are.
publish_shop() {
  [ -z "${SHOP:-}" ] || return 0
  local -x NUGET_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} DOTNET_CLI_HOME=$work/sdk
  dotnet build "$root/src/RaftAkka.Templates" -t:Install -v quiet
  dotnet new raftakka -o "$work/Shop"
  dotnet publish "$work/Shop/app" -o "$work/published" -p:RestorePackagesPath="$work/packages" -v quiet
  export SHOP=$work/published/Shop
}

# isolate ARGUMENT...: runs the script again in namespaces of its own. All its processes, mounts and interfaces end with it.
isolate() {
  if [ -z "${RAFTAKKA_ISOLATED:-}" ]; then
    RAFTAKKA=${RAFTAKKA:-$(publish "$root" current)}
    export RAFTAKKA RAFTAKKA_WORK RAFTAKKA_ISOLATED=yes
    unshare $([ "$(id -u)" = 0 ] || echo --map-root-user) --net --pid --mount-proc --kill-child "$0" "$@"
    exit
  fi

  trap 'exit 130' INT TERM
  export TMPDIR=$work
  mount -t tmpfs none /run
  ip link set lo up
  ip link add name switch up type bridge
  ip address add 10.0.0.100/24 dev switch
  for n in 1 2 3 4; do
    ip netns add "n$n"
    ip link add name "port$n" up master switch type veth peer name eth0 netns "n$n"
    printf '%s\n' "address add 10.0.0.$n/24 dev eth0" "link set eth0 up" "link set lo up" | ip -netns "n$n" -batch -
  done
}

address() { echo "10.0.0.$1:4051"; }
http() { echo "http://10.0.0.$1:9101"; }
ok() { echo "ok      $*"; }
fail() { echo "FAILED  $*"; tail --lines 15 "$work"/*.log; exit 1; } >&2

# eventually COMMAND...: repeats a command until it succeeds, for at most two minutes, or the seconds in "patience".
eventually() {
  local end=$((SECONDS + ${patience:-120}))
  until "$@" >"$work/last-command.log" 2>&1; do
    [ "$SECONDS" -lt "$end" ] || fail "$*"
    sleep 0.5
  done
}

answers() { curl --silent --noproxy '*' --fail-with-body "$(http "$1")$2"; }
ready() { local n; for n in "$@"; do eventually answers "$n" /health/ready; done; }
raftakka() { "${client:-$RAFTAKKA}" "$@" --seed "$(address 1)" --seed "$(address 2)" --seed "$(address 3)"; }
leader() { eventually raftakka status; sed -n 's/^leader n\([0-9]\).*/\1/p' "$work/last-command.log"; }

# start N [EXECUTABLE]: n1 to n3 bootstrap the cluster, and n4 joins it. Another executable may not know the permit.
start() {
  cat >"$work/n$1.conf" <<CONF
raft {
  cluster-id = demo, id = n$1, join = $([ "$1" -gt 3 ] && echo on || echo off), data-directory = "$work/n$1"
  members = [ $(for n in 1 2 3 $([ "$1" -gt 3 ] && echo "$1"); do echo "{ id = n$n, address = \"$(address "$n")\" }"; done) ]
  tls.enabled = off
  $([ "${2:-$RAFTAKKA}" != "$RAFTAKKA" ] || echo "initialize-until = $(date --utc --date tomorrow +%F)")
  $settings
}
CONF
  ip netns exec "n$1" "${2:-$RAFTAKKA}" node "$work/n$1.conf" --http "10.0.0.$1:9101" >/dev/null 2>>"$work/n$1.log" &
  nodes[$1]=$!
}

stop() { kill "${nodes[$1]}"; wait "${nodes[$1]}" || fail "server $1 ended with status $?"; }
crash() { kill -9 "${nodes[$1]}"; wait "${nodes[$1]}" 2>/dev/null || true; }

# partition add|delete N: cuts a server off from the other servers, or heals that. Clients still reach it.
partition() { ip -netns "n$2" route "$1" blackhole 10.0.0.0/28; }
