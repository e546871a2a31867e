#!/usr/bin/env bash
# Does what a new reader does, in a clone of HEAD: the README's quick start, installation, nodes, client and
# probe, and then both tutorials. The commands are those of the pages, unchanged, so their ports must be free.
# It has a home of its own, and only reads the packages that this machine has downloaded. Needs ss and curl.
#
#   tests/campaigns/operations/reader.sh [readme] [template] [state_machine]     default: all three
set -eu -o pipefail
root=$(realpath "$(dirname "$0")/../../..")

# block LANGUAGE TEXT: prints the README's first block of that language that contains the text.
block() {
  awk -v fence='```'"$1" -v text="$2" '
    $0 == "```" { if (inside && index(code, text)) { printf "%s", code; found = 1; exit }; inside = 0 }
    inside { code = code $0 "\n" }
    $0 == fence { inside = 1; code = "" }
    END { exit !found }' "$work/RaftAkka/README.md"
}

# free PATTERN: the pages' commands must not reach a server of somebody else.
free() {
  if ss -Hltn | grep -E ":($1) "; then echo "The pages need these ports. Stop what listens there." >&2; exit 1; fi
}

readme() {
  cd "$work/RaftAkka"
  block console 'raftakka> ' | sed -n 's/^raftakka> //p' | bash -ec "$(block sh up.sh)" | tee "$work/up.out"
  grep -qxF "$(block console 'raftakka> ' | tail -1)" "$work/up.out"
  bash -exc "$(block sh 'dotnet pack')"
  PATH=$HOME/.dotnet/tools:$PATH   # The README says this in words.
  # Only the package for this platform is precompiled, not the one for "any".
  compgen -G "$HOME/.dotnet/tools/.store/raftakka.tool/*/raftakka.tool.linux-*"

  mkdir "$work/theater" && cd "$work/theater"
  # The README says this in words, too.
  cp -r "$work/RaftAkka/packages" "$work/RaftAkka/src/RaftAkka.Templates/content/nuget.config" .
  version=$(grep -o -m1 -e '--version [0-9.]*' "$work/RaftAkka/README.md")
  dotnet new classlib -o seats
  dotnet add seats package RaftAkka $version
  block csharp 'class Seats' >seats/Class1.cs
  dotnet new console -o node
  block csharp RaftNode.RunAsync >node/Program.cs
  dotnet new console -o client
  block csharp box-office >client/Program.cs
  dotnet new xunit -o probes
  dotnet add probes package RaftAkka.TestKit $version
  dotnet add probes package Akka.TestKit.Xunit2
  probe=$(block csharp CreateTestProbe)
  printf '%s\npublic sealed class Probes : Akka.TestKit.Xunit2.TestKit { [Fact] public async Task Run() {\n%s\n} }\n' \
    "$(grep '^using ' <<<"$probe")" "$(grep -v '^using ' <<<"$probe")" >probes/UnitTest1.cs
  for project in node client probes; do dotnet add $project reference seats; dotnet build $project; done
  dotnet test probes --no-build

  free '405[123]'
  block hocon members >cluster.conf
  for id in n1 n2 n3; do node/bin/Debug/*/node $id & done
  client/bin/Debug/*/client | tee client.out
  grep -qxF 'Outcome { Reserved = True }' client.out
  grep -qx 1 client.out
  grep -i leader <(raftakka status --config cluster.conf --timeout 30s)
  for node in $(jobs -p); do kill $node; wait $node; done   # An orderly stop exits with 0.
}

# tutorial PAGE FOLDER: runs the page's blocks, beginning in the folder.
tutorial() {
  dotnet new console -o "$work/steps" --force && cd "$work/steps"
  cp "$work/RaftAkka/tests/RaftAkka.Repository.Tests/TutorialScript.cs" .
  echo 'File.WriteAllLines(args[1], RaftAkka.Repository.Tests.TutorialScript.Steps(File.ReadAllText(args[0])));' \
    >Program.cs
  dotnet run -- "$work/RaftAkka/$1" tutorial.sh
  mkdir -p "$2" && cd "$2"
  free '406[123]|5[01]0[123]'
  bash -ex "$work/steps/tutorial.sh" || { tail -n 40 "$work"/*/*.log; exit 1; }
}

template() { tutorial docs/learning/tutorial.md "$work/RaftAkka"; }
state_machine() { tutorial docs/learning/tutorial-actors.md "$work/tutorial"; }

downloaded=${NUGET_PACKAGES:-$HOME/.nuget/packages}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git clone --quiet "$root" "$work/RaftAkka"

unset NUGET_PACKAGES DOTNET_CLI_HOME "${!XDG_@}"
export HOME=$work/home TMPDIR=$work/tmp no_proxy=${no_proxy:-},127.0.0.1
mkdir "$HOME" "$TMPDIR"
# Packages of an earlier build of RaftAkka would hide those of the clone.
if [ -d "$downloaded" ] && ! compgen -G "$downloaded/raftakka*" >/dev/null; then
  export NUGET_FALLBACK_PACKAGES=$downloaded
fi
# No build server is shared with other builds, or outlives the script.
export MSBUILDDISABLENODEREUSE=1 SharedCompilationId=raftakka-reader-$$

# The job is a process group, so one signal ends all that it has started.
set -m
(set +m; for part in ${*:-readme template state_machine}; do ("$part"); echo "== $part works, after $SECONDS s"; done) </dev/null &
job=$!
trap 'kill -9 -- -$job 2>/dev/null || true; rm -rf "$work"' EXIT
wait $job
