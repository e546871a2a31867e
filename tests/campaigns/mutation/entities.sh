#!/usr/bin/env bash
# Plants a bug in each rule of docs/reference/entities.md in turn, and fails unless the generated entities notice it.
# It changes one source file at a time, and puts it back.
set -eu -o pipefail
cd "$(dirname "$0")/../../.."
source tests/campaigns/mutation/plant.sh

tests=tests/RaftAkka.Cluster.Tests
entities=src/RaftAkka.Cluster/Entities

run_tests() {
  dotnet test "$work/bin/RaftAkka.Cluster.Tests.dll" --nologo --filter FullyQualifiedName~GeneratedEntityTests
}

# check RULE FILE TEXT REPLACEMENT
check() {
  plant "$work/bin" "$entities/$2" "$3" "$4"
  ! run_tests >"$work/log" || { echo "UNNOTICED: $1"; exit 1; }
  echo "noticed: $1: $(grep -m 1 -A 1 'Error Message' "$work/log" | tail -n 1 | cut -c1-120)"
  grep -q 'Error Message' "$work/log"
}

dotnet build $tests --nologo -v q
cp -r $tests/bin/Release/net10.0 "$work/bin"
run_tests

check 'a snapshot is only a cache' EntityRecovery.cs 'snapshot.Label == snapshots.Label' 'snapshot.Label != default'
check 'only stored events change an entity' EntityState.cs 'NeedsRecovery |= IsMutable' 'NeedsRecovery |= false'
check 'a message ends with its handling' Handling.cs 'IsStashed = true' 'IsStashed = false'
check 'a value arrives as it was sent' EntityValues.cs 'ReadsBack ? _changes' '!ReadsBack ? _changes'
check "Akka's habits work" ReminderHandlers.cs '_handlers[index] = handler' '_handlers.Add(handler)'
