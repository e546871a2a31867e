#!/usr/bin/env bash
# Fails unless the campaign 'counters' notices the faults of 0.5.0, and a bug in each of their cures.
# It changes one source file at a time, and puts it back. Needs root, ip, iptables and the git history.
#
#   tests/campaigns/mutation/counters.sh [old] [lease] [confirmation] [id]
set -eu -o pipefail
cd "$(dirname "$0")/../../.."
source tests/campaigns/mutation/plant.sh

old_commit=16e8e4ab
service=tests/campaigns/wallets/Release3
build=$work/Release3
stale='not linearizable, without a doubled addition'
doubled='not linearizable, with a doubled addition'

# take_build CHECKOUT
take_build() {
  dotnet build "$1/$service" -c Release -p:RunAnalyzers=false --nologo -v q
  rm -rf "$build"
  cp -rL "$1/$service/bin/Release/net10.0" "$build"
}

# campaign WORD...
campaign() {
  WALLETS=$work dotnet run --no-build --project tests/campaigns/RaftAkka.Campaigns -- counters 1 entities "$@" |
    tee "$work/log" || true
}

# expect VIOLATION. A run that only times out has noticed nothing.
expect() {
  grep -q "$1" "$work/log" || { echo "UNNOTICED: $part: no counter is $1"; exit 1; }
  echo "noticed: $part: $(grep -c "$1" "$work/log") counters are $1"
}

check_old() {
  mkdir "$work/old"
  git archive $old_commit | tar -x -C "$work/old"
  tar -c --exclude=bin --exclude=obj tests/campaigns/wallets | tar -x -C "$work/old"
  take_build "$work/old"
  campaign reject kill reject
  expect "$stale"
  expect "$doubled"
}

plant_late_writes() {
  plant "$build" src/RaftAkka.Persistence/Connections/JournalConnection.cs 'permit: gate' 'permit: null'
}

# Confirmations hide a late write, so these entities opt out of them.
check_lease() {
  take_build .
  plant_late_writes
  campaign unconfirmed reject reject
  expect "$stale"
}

# The lease leaves too few late writes to confirm against, so its bug supplies them.
check_confirmation() {
  take_build .
  plant_late_writes
  plant "$build" src/RaftAkka.Cluster/Entities/StateConfirmation.cs \
    'if (confirmation.IsCurrent) return true' 'if (!confirmation.IsErased) return true'
  campaign reject reject
  expect "$stale"
}

check_id() {
  take_build .
  plant "$build" src/RaftAkka.Journal/Events/EventCommands.cs \
    'if (IsRepeated(write))' 'if (IsRepeated(write) && write.Events.IsEmpty)'
  campaign kill kill
  expect "$doubled"
}

[ $# != 0 ] || set -- old lease confirmation id
dotnet build tests/campaigns/RaftAkka.Campaigns --nologo -v q
for part in "$@"; do "check_$part"; done
