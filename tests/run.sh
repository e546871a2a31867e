#!/usr/bin/env bash
# Builds the solution and runs all test projects. It ends with the time of each stage, and a line
# "N passed, N failed, N skipped".
#
#   tests/run.sh          needs only the .NET SDK
#   tests/run.sh --quick  at most three minutes: without processes, packing, sweeps and the slow projects
#   tests/run.sh --all    also checks lock files, advisories, analyzers and format, runs etcd's clients, and
#                         fails on a skip that .ci/expected-skips.txt does not list
set -u -o pipefail
cd "$(dirname "$0")/.."

all=false quick=false
case $* in
  '') ;;
  --all) all=true ;;
  --quick) quick=true ;;
  *) echo "Unknown arguments '$*'. Usage: tests/run.sh [--quick | --all]" >&2; exit 2 ;;
esac
command -v dotnet >/dev/null || { echo "There is no dotnet on the PATH. Install the .NET 10 SDK." >&2; exit 2; }

# The compiler and the tests end before it pays to compile methods with a profile.
export DOTNET_TieredPGO=0
# Mapping compiled code twice takes a tenth of the start of each process, and there are hundreds.
export DOTNET_EnableWriteXorExecute=0
# Only methods that are called very often repay a second compilation. Hexadecimal; the default is 30 calls.
export DOTNET_TC_CallCountThreshold=1000
# A thread that spins for work takes a core from another process.
export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0

# One compiler serves the build and the tests that build applications. Some CI images turn that off, and a new
# compiler for each project takes three times as long. This one has a pipe of its own, and ends with the script.
export UseSharedCompilation=true SharedCompilationId=raftakka-tests-$$
stop_compiler() {
  local sdk
  sdk=$(dotnet msbuild src/RaftAkka.Protocol -getProperty:MSBuildToolsPath)
  dotnet "$sdk/Roslyn/bincore/VBCSCompiler.dll" -shutdown "-pipename:$SharedCompilationId"
}

results=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; stop_compiler >/dev/null 2>&1; rm -rf "$results"' EXIT

# A background job inherits an ignored SIGINT, and the tests of Ctrl+C need that signal.
with_signals='env --default-signal=INT,QUIT'
$with_signals true 2>/dev/null || with_signals=env
# Such a job only gets a core while the other jobs leave it idle.
when_idle='chrt --idle 0'
$when_idle true 2>/dev/null || when_idle='nice -n 19'

# stage NAME COMMAND...: runs the command, and records its time and its exit status.
# The CPU time leaves out processes that outlive the command, such as the compiler's server.
# Outside a subshell, it would include each background job that ends meanwhile.
stage() {
  local name=$1 began=$SECONDS TIMEFORMAT='%0U %0S' status user system
  shift
  (time "$@" 2>&3 3>&-) 3>&2 2>"$results/$name.time"
  status=$?
  read -r user system < <(tail -1 "$results/$name.time")
  printf '%-28s %6d %6d %6d %6d\n' "$name" $began $((SECONDS - began)) $((user + system)) $status \
    >>"$results/stages"
  echo "== $name ended with status $status after $((SECONDS - began)) s"
  return $status
}

give_up() { echo "0 passed, 1 failed, 0 skipped"; exit 1; }

files=$(dotnet sln RaftAkka.sln list | tr '\\' / | tr -d '\r' | grep 'proj$' | xargs grep -l Microsoft.NET.Test.Sdk)
solution=RaftAkka.sln
if $quick; then
  # These projects run whole clusters, in real or simulated time. They are not even built.
  slow='Processes|Simulation|Manual|(Cluster|Coordination|Etcd|Hosting|Persistence|TestKit)\.Tests'
  files=$(grep -vE "($slow)\.csproj" <<<"$files")
  solution=$results/quick.slnf
  printf '{"solution": {"path": "%s", "projects": [%s]}}' \
    "$PWD/RaftAkka.sln" "$(sed 's/.*/"&"/' <<<"$files" | paste -sd,)" >"$solution"
fi
projects=$(sed -E 's#.*/(.*)\.csproj#\1#' <<<"$files" | sort)
[ -n "$projects" ] || { echo "RaftAkka.sln lists no test project."; give_up; }

# This needs no build, and gets the time that the build leaves unused.
$all && stage format $when_idle .ci/format &

# Fails if a package's version or content differs from the lock files. A plain restore would rewrite them instead.
strictly=; $all && strictly='--locked-mode -p:FailOnAdvisories=true'
stage restore dotnet restore "$solution" $strictly --nologo -v q || give_up
# Rare collections save a quarter of the compiler's time. And .NET only counts calls after a pause in first calls,
# which comes late in a compiler. Until then, it optimizes no method.
stage build env DOTNET_TC_CallCountingDelayMs=1 DOTNET_TC_CallCountThreshold=400 \
  DOTNET_GCgen0size=0x10000000 DOTNET_GCDynamicAdaptationMode=0 DOTNET_gcConcurrent=0 \
  DOTNET_GCHeapCount=2 dotnet build "$solution" -c Release --no-restore -p:RunAnalyzers=$all \
  -nodeReuse:false --nologo -v q || give_up

published=$PWD/tests/RaftAkka.Processes/bin/Release/net10.0/published

# The published executable has its assemblies compiled ahead of time. They replace the same assemblies beside the
# tests, which then spend less time in the JIT compiler. The next build restores the originals.
# RaftAkka.Repository.Tests keeps those, because it inspects them.
publish() {
  local built=src/RaftAkka.Tool/bin/Release/net10.0 compiled copy
  # Publishing over an earlier run would keep the newer assemblies of a package that was downgraded since.
  rm -rf "$published"
  dotnet publish src/RaftAkka.Tool -c Release -o "$published" -p:RunAnalyzers=false -nodeReuse:false --nologo -v q \
    || return
  for compiled in "$published"/*.dll; do
    for copy in {tests,tests/wallets,docs/samples}/*/bin/Release/net10.0/"${compiled##*/}"; do
      [[ $copy != tests/RaftAkka.Repository.Tests/* ]] && cmp -s "$copy" "$built/${compiled##*/}" || continue
      cp "$compiled" "$copy.new" && mv "$copy.new" "$copy" || return
    done
  done
}

# The sweeps over damaged logs take long, and need no real time. So they are a stage of their own.
sweeps=RaftAkka.Tests.Log.SegmentedLog
# The tests of S3 need a network with only loopback. Where there is none, they stay in their project, and skip.
s3=; tests/isolated.sh true 2>/dev/null && s3=RaftAkka.Processes.S3
$quick || projects="$projects $sweeps $s3"

# process_classes FOLDER: prints the classes that start a process, by themselves or through other classes.
process_classes() {
  local starters=$'Process.Start\nProcessStartInfo' found= before=-
  while [ "$found" != "$before" ]; do
    before=$found
    found=$(grep -rlwF --include='*.cs' --exclude-dir=obj "$starters${found:+$'\n'$found}" "$1" tests/RaftAkka.Testing |
      sed 's#.*/##; s/\..*//' | sort -u)
  done
  echo "$found"
}

prefix=

# run_tests NAME...: runs the projects that no other lane has begun, behind the words in $prefix.
# Each writes a result file. The output is no source of counts: a failed test may print the summary of another run.
run_tests() {
  local name project filter folder class gen0
  for name in "$@"; do
    mkdir "$results/$name.begun" 2>/dev/null || continue
    case $name in
      "$sweeps") project=RaftAkka.Tests filter="FullyQualifiedName~$sweeps" ;;
      RaftAkka.Tests) project=$name filter="FullyQualifiedName!~$sweeps" ;;
      "$s3") project=RaftAkka.Processes filter="FullyQualifiedName~$s3." ;;
      RaftAkka.Processes) project=$name filter=${s3:+"FullyQualifiedName!~$s3."} ;;
      *) project=$name filter= ;;
    esac
    folder=$(dirname "$(grep -F "/$project.csproj" <<<"$files")")
    if $quick; then
      for class in $(process_classes "$folder"); do filter+="${filter:+&}FullyQualifiedName!~.$class."; done
    fi
    # This project allocates many GB that die young. .NET takes the size of that generation only from the environment.
    gen0=; [ "$project" != RaftAkka.Tests ] || gen0=DOTNET_GCgen0size=0x8000000
    stage "$name" $with_signals $gen0 ${prefix:-} dotnet test "$folder/bin/Release/net10.0/$project.dll" \
      ${filter:+--filter "$filter"} --nologo --logger "trx;LogFileName=$name.trx" --results-directory "$results"
  done
}

run_everything() {
  local idle last waiting first second rest name
  # These do not depend on real time.
  idle="RaftAkka.Simulation RaftAkka.Protocol.Tests $sweeps"
  # This starts many servers at once, with time limits. So it begins when no other project is left to begin.
  last=RaftAkka.Processes
  # These mostly wait. So they run in turn, in a third lane beside the others.
  waiting='RaftAkka.Coordination.Tests RaftAkka.Etcd.Tests RaftAkka.Hosting.Tests'
  # The others often wait, so they run in two lanes. Each lane begins with half of the long projects, then takes
  # what is left.
  # The tests that build applications come early, because the compiler's server ends after ten idle minutes.
  first='RaftAkka.Repository.Tests RaftAkka.Tests'
  second='RaftAkka.Persistence.Tests RaftAkka.Cluster.Tests'
  rest=$(printf '%s\n' $projects | grep -vxFf <(printf '%s\n' $idle $last $waiting $first $second $s3))

  # These run long enough that recompiling .NET's own code pays, and need no collections in the background.
  for name in $idle; do
    prefix="DOTNET_TieredCompilation=1 DOTNET_gcConcurrent=0 VSTEST_CONNECTION_TIMEOUT=1200 $when_idle" \
      run_tests "$name" &
  done
  # Publishing leaves a core unused, and this project needs nothing that it makes.
  run_tests RaftAkka.KeyValue.Tests &
  stage publish publish
  export RAFTAKKA=${RAFTAKKA:-$published/raftakka}
  {
    # These mostly wait for a slow link, or for a server's start.
    prefix=tests/isolated.sh run_tests $s3
    run_tests $waiting
    # etcd's own clients, and random requests beside a real etcd. The script installs them from Debian.
    # These servers map and recompile their code as those of users do.
    $all && stage etcd env -u DOTNET_EnableWriteXorExecute -u DOTNET_TC_CallCountThreshold BUILT=1 \
      tests/etcd/run.sh quick
    run_tests $rest
  } &
  run_tests $second $rest &
  run_tests $first $rest $last
  wait
}

# The longest project has a lane of its own.
run_quickly() {
  run_tests RaftAkka.Tests $projects &
  run_tests $(grep -vx RaftAkka.Tests <<<"$projects")
  wait
}

if $quick; then run_quickly; else run_everything; fi

# A log's reader often sees only its end, so each failed test stands here again, with its message.
for name in $projects; do
  sed -nE '/<UnitTestResult .*outcome="Failed"/,/<\/UnitTestResult>/{
    s/.*testName="([^"]*)".*/FAILED \1/p
    s/^ *<Message>/  /p
  }' "$results/$name.trx" | cut -c1-400 | head -20
done

printf '\n%-28s %6s %6s %6s %6s\n' 'stage (in seconds)' start time CPU status
sort -s -n -k2,2 "$results/stages"
printf '%-28s %6d %6d\n\n' all 0 $SECONDS

succeeded() { grep -q "^$1 .* 0$" "$results/stages"; }

passed=0 failed=0 skipped=0
for name in $projects; do
  read -r total executed good < <(
    sed -nE 's/^ *<Counters total="([0-9]+)" executed="([0-9]+)" passed="([0-9]+)".*/\1 \2 \3/p' "$results/$name.trx")
  ((passed += good, failed += executed - good, skipped += total - executed))
  if ((executed == good)) && { ((good == 0)) || ! succeeded "$name"; }; then
    echo "$name has no failed test, but it ran none or did not end well: see above"
    ((failed += 1))
  fi
done
$quick || succeeded publish || ((failed += 1))
if $all; then
  if succeeded etcd; then ((passed += 1)); else ((failed += 1)); fi
  succeeded format || ((failed += 1))
  while read -r skip; do
    echo "UNEXPECTED SKIP $skip"
    ((failed += 1, skipped -= 1))
  done < <(.ci/unexpected-skips "$results"/*.trx)
fi
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" = 0 ]
