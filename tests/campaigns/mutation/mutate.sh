#!/usr/bin/env bash
# Mutation testing: which line can change without a test noticing? README.md has the method and the scores.
#
#   tests/campaigns/mutation/mutate.sh AREA --sample COUNT        a new sample, whose seed it prints
#   tests/campaigns/mutation/mutate.sh AREA --seed SEED COUNT     that sample again
#   tests/campaigns/mutation/mutate.sh AREA NAME...               by id, file or member: VoteRule.cs Leader.cs:TryHear
#   tests/campaigns/mutation/mutate.sh AREA --critical            all mutants of the code in critical/AREA.txt
#
# AREA is protocol, server, log, sessions, aggregates, journal or writes.
# TESTS replaces the area's unit tests, and STORIES its tests with the simulator. Each is a regular expression for
# the full names of test methods. An empty STORIES leaves the simulator out.
set -eu -o pipefail
cd "$(dirname "$0")/../../.."

refuse() { echo "$*" >&2; exit 2; }

[ $# -ge 2 ] || refuse "usage: mutate.sh AREA (--sample COUNT | --seed SEED COUNT | --critical | NAME...)"
project=RaftAkka
test_projects=(RaftAkka.Tests)
story_projects=(RaftAkka.Simulation)
stories='\.Scenarios\.|\.SeedTests\.Seeds_'
# These tests of the log take seconds each, and reach almost every mutant.
sweeps='at_any_operation|with_a_model|million|every_size|flipped_bit|Refused_writes|Damage_of_the_last|truncated_file|trailing_zeros'
case "$1" in
  protocol) project=RaftAkka.Protocol; sources=(.); test_projects=(RaftAkka.Protocol.Tests); tests=. ;;
  server)   sources=(Server); tests='\.(Server|Backups|TelemetryTests)\.' ;;
  log)      project=RaftAkka.Storage; sources=(Log); tests="\.(Log|Operations)\.(?!.*($sweeps))" ;;
  sessions) sources=(Sessions); tests='\.(Sessions|Access|TelemetryTests)\.' ;;
  aggregates)
    project=RaftAkka.Cluster
    sources=(Aggregates)
    test_projects=(RaftAkka.Cluster.Tests)
    tests='\.Aggregates\.(?!Simulated\.)'
    story_projects=("${test_projects[@]}")
    stories='\.Aggregates\.Simulated\.' ;;
  journal | writes)
    if [ "$1" = journal ]; then
      project=RaftAkka.Journal
      sources=(Storage/Journal{Machine,State}.cs Events/{EventCommands,Losses}.cs Decisions State)
    else
      project=RaftAkka.Persistence
      sources=(Calls/{DirectWrites,EventWriter,OpenWrite,Turns,WriteReplies}.cs)
    fi
    test_projects=(RaftAkka.Persistence.Tests RaftAkka.Cluster.Tests)
    tests='\.(Machine|Writes|CommandIds|Aggregates\.Engine)\.(?!Simulated)'
    story_projects=("${test_projects[@]}")
    stories='\.(Machine|Aggregates)\.Simulated|\.FeaturesTogetherTests\.' ;;
  *) refuse "unknown area '$1': expected protocol, server, log, sessions, aggregates, journal or writes" ;;
esac
project=$PWD/src/$project
for source in "${sources[@]}"; do
  [ -e "$project/$source" ] || refuse "the sources of '$1' are no longer in $project/$source: mend $0"
done
choice=("${@:2}")
if [ "${choice[*]}" = --critical ]; then
  list=tests/campaigns/mutation/critical/$1.txt
  [ -f "$list" ] || refuse "the area '$1' has no list of critical code: write $list"
  # A line is a file's name, and then the members that count, unless all do.
  mapfile -t choice < <(awk '!/^#/ { if (NF == 1) print $1; for (i = 2; i <= NF; i++) print $1 ":" $i }' "$list")
fi
[ -n "${STORIES-default}" ] || story_projects=()

# A test that plants a bug fails if a mutant hides that bug, which does not show that the mutant is wrong.
stories="^(?!.*(planted|is_caught|brought_is_found|known_bugs|finds_a_bug)).*($stories)"

folder=$(mktemp -d "${TMPDIR:-/tmp}/raftakka-mutation.XXXXXX")
trap 'rm -rf "$folder"' EXIT

options=(-p:Configuration=Release -m:1 -v:q -nologo)
dotnet build tests/campaigns/mutation "${options[@]}"
runner=tests/campaigns/mutation/bin/Release/net11.0/RaftAkka.Mutation.dll
for name in "${test_projects[@]}" "${story_projects[@]}"; do
  [ ! -d "$folder/$name" ] || continue
  dotnet build "tests/$name" "${options[@]}"
  mkdir "$folder/$name"
  cp -r "tests/$name/bin/Release/net11.0/." "$runner" "$folder/$name"
done

# Asks for the compiler's arguments without compiling. NonExistentFile keeps MSBuild from skipping a project that is up to date.
dotnet msbuild "$project" "${options[@]}" '-t:PrepareResources;Compile' -getItem:CscCommandLineArgs -p:BuildProjectReferences=false \
  -p:ProvideCommandLineArgs=true -p:SkipCompilerExecution=true -p:NonExistentFile=never >"$folder/compiler.json"

# Tests that a mutant ends early leave their files behind.
TMPDIR=$folder dotnet "$runner" "$project" "${sources[*]}" "$folder" \
  "${test_projects[*]}" "${TESTS:-$tests}" "${story_projects[*]}" "${STORIES:-$stories}" "${choice[@]}"
