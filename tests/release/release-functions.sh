# shellcheck shell=bash
# What the commands of release-steps.txt can call. release.sh sources this file for each step, at the root.
. tests/release/tools.sh

# Publishes raftakka, and names it in RAFTAKKA.
published() {
  rm -rf out/published
  dotnet publish src/RaftAkka.Tool -o out/published --nologo -v q
  export RAFTAKKA=$PWD/out/published/raftakka
}

# What tests/campaigns/operations/cluster.sh needs.
cluster() {
  debian iproute2 curl
  published
}

# campaign VERB ARGUMENT...
campaign() {
  published
  dotnet run --project tests/campaigns/RaftAkka.Campaigns -- "$@"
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

# with_newest_akka PROJECT NAME...: runs the folders or classes of tests with these names, on the newest Akka 1.5 of
# NuGet's feed. Each name must match a test. The project's next ordinary build returns to the pinned version.
with_newest_akka() {
  local project=$1 name
  dotnet build "tests/$project" --force -p:AkkaUnderTest='1.5.*' -m:1 --nologo -v q
  grep -qF '"[1.5.*, )"' "tests/$project/obj/project.assets.json" ||
    { echo "The build of $project has not asked for the newest Akka."; return 1; }
  grep -oE '"Akka[A-Za-z.]*/1[^"]+"' "tests/$project"/bin/Release/*/"$project.deps.json" | sort -u

  for name in "${@:2}"; do
    without_skips tests/release/isolated.sh dotnet test "tests/$project" --no-build --filter "FullyQualifiedName~.$name."
  done
}

# fails_on PATTERN COMMAND...: for a program that leaves out a part, says so, and still succeeds.
fails_on() {
  local output=out/release-output.txt
  "${@:2}" 2>&1 | tee "$output"
  if grep -E "$1" "$output"; then echo "These lines mean that the check is incomplete."; return 1; fi
}
