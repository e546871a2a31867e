#!/usr/bin/env bash
# Fails unless the campaign 'counters' notices a write without a lease, and a key that the journal takes twice.
# It changes one source file at a time, and puts it back. Needs root, ip and iptables.
#
#   tests/campaigns/mutation/counters.sh [lease] [key]
set -eu -o pipefail
cd "$(dirname "$0")/../../.."
source tests/campaigns/mutation/plant.sh

service=tests/campaigns/wallets/Release3
build=$work/Release3

take_build() {
  dotnet build $service -c Release -p:RunAnalyzers=false --nologo -v q
  rm -rf "$build"
  cp -rL $service/bin/Release/net11.0 "$build"
}

# campaign WORD...
campaign() {
  WALLETS=$work dotnet run --no-build --project tests/campaigns/RaftAkka.Campaigns -- counters 1 "$@" |
    tee "$work/log" || true
}

# expect VIOLATION. A run that only times out has noticed nothing.
expect() {
  grep -q "$1" "$work/log" || { echo "UNNOTICED: $part: no violation says '$1'"; exit 1; }
  echo "noticed: $part: $(grep -c "$1" "$work/log") violations say '$1'"
}

# A confirmed read hides a late write, so these actors answer from their memory alone.
check_lease() {
  take_build
  plant "$build" src/RaftAkka.Persistence/Connections/JournalConnection.cs 'permit: gate' 'permit: null'
  campaign actors unconfirmed reject reject
  expect 'not linearizable, without a doubled addition'
}

# After the fault, the campaign retries each addition to an aggregate with its key.
check_key() {
  take_build
  plant "$build" src/RaftAkka.Journal/Decisions/DecisionCommands.cs \
    'if (!outcomes.TryFree(owner, name))' 'if (!outcomes.TryFree(owner, name) && decision.Events.IsEmpty)'
  campaign kill
  expect 'but it is event'
}

[ $# != 0 ] || set -- lease key
dotnet build tests/campaigns/RaftAkka.Campaigns --nologo -v q
for part in "$@"; do "check_$part"; done
