#!/usr/bin/env bash
# Mutation testing: which line can change without a test noticing? README.md has the method and the scores.
#
#   tests/mutation/mutate.sh AREA --seed SEED COUNT     a sample; AREA is protocol, server, log or sessions
#   tests/mutation/mutate.sh AREA NAME...               mutants by their ids, or whole files: VoteRule.cs
#
# TESTS replaces the area's tests: a regular expression for the full names of test methods.
# SCORE_MIN is the percentage of the mutants that must be killed or equivalent; default 100.
set -eu -o pipefail
cd "$(dirname "$0")/../.."

[ $# -ge 2 ] || { echo "usage: mutate.sh AREA --seed SEED COUNT, or mutate.sh AREA NAME..." >&2; exit 2; }
project=$PWD/src/RaftAkka
tests=RaftAkka.Tests
# These tests of the log take seconds each, and reach almost every mutant.
sweeps='at_any_operation|with_a_model|million|every_size|flipped_bit|Refused_writes|Damage_of_the_last|truncated_file|Trailing_zeros'
case "$1" in
  protocol) project=$PWD/src/RaftAkka.Protocol; sources=$project; tests=RaftAkka.Protocol.Tests; pattern=. ;;
  server)   sources=$project/Server; pattern='\.(Server|Backups|TelemetryTests)\.' ;;
  log)      sources=$project/Foundation/Storage/Log; pattern="\.(Log|Operations)\.(?!.*($sweeps))" ;;
  sessions) sources=$project/Sessions; pattern='\.(Sessions|Access|TelemetryTests)\.' ;;
  *) echo "unknown area '$1': expected protocol, server, log or sessions" >&2; exit 2 ;;
esac
[ -d "$sources" ] || { echo "the sources of '$1' are no longer in $sources: mend $0" >&2; exit 2; }
shift

options=(-p:Configuration=Release -p:RunAnalyzers=false -m:1 -v:q -nologo)
dotnet build tests/mutation "${options[@]}"
dotnet build "tests/$tests" "${options[@]}"
runner=tests/mutation/bin/Release/net10.0/RaftAkka.Mutation.dll

folder=$(mktemp -d "${TMPDIR:-/tmp}/raftakka-mutation.XXXXXX")
trap 'rm -rf "$folder"' EXIT
cp -r "tests/$tests/bin/Release/net10.0/." "$runner" "$folder"

# Asks for the compiler's arguments without compiling. NonExistentFile keeps MSBuild from skipping a project that is up to date.
dotnet msbuild "$project" "${options[@]}" '-t:PrepareResources;Compile' -getItem:CscCommandLineArgs -p:BuildProjectReferences=false \
  -p:ProvideCommandLineArgs=true -p:SkipCompilerExecution=true -p:NonExistentFile=never >"$folder/compiler.json"

# Tests that a mutant ends early leave their files behind.
TMPDIR=$folder dotnet "$runner" "$project" "$sources" "$folder" "$tests" "${TESTS:-$pattern}" "$@"
