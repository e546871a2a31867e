# shellcheck shell=bash
# What the commands of release-steps.txt can call. release.sh sources this file for each step, at the root.
. tests/tools.sh

# Publishes raftakka, and names it in RAFTAKKA.
published() {
  rm -rf out/published
  dotnet publish src/RaftAkka.Tool -o out/published --nologo -v q
  export RAFTAKKA=$PWD/out/published/raftakka
}

# What tests/operations/cluster.sh needs.
cluster() {
  debian iproute2 curl
  published
}

# campaign VERB ARGUMENT...
campaign() {
  published
  dotnet run --project tests/RaftAkka.Campaigns -- "$@"
}

# without_skips COMMAND...: runs a command that ends with 'dotnet test'. That succeeds even if its filter matches
# nothing, or if a test lacks its tool. Here, both fail.
without_skips() {
  local results=$PWD/out/release-tests skips
  rm -rf "$results"
  "$@" --nologo --logger trx --results-directory "$results" --blame-hang-timeout 90m --blame-hang-dump-type none

  grep -q '<UnitTestResult .*outcome="Passed"' "$results"/*.trx || { echo "No test has run."; return 1; }
  skips=$(.ci/unexpected-skips "$results"/*.trx)
  [ -z "$skips" ] || { printf 'These tests must not be skipped:\n%s\n' "$skips"; return 1; }
}

# fails_on PATTERN COMMAND...: for a program that leaves out a part, says so, and still succeeds.
fails_on() {
  local output=out/release-output.txt
  "${@:2}" 2>&1 | tee "$output"
  if grep -E "$1" "$output"; then echo "These lines mean that the check is incomplete."; return 1; fi
}
