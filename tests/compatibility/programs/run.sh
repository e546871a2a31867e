#!/usr/bin/env bash
# Builds the releases' own tests of the public API, their samples and their template against today's packages,
# and runs them. Needs the git history, curl, unzip and what tests/release/isolated.sh needs.
#
#   tests/compatibility/programs/run.sh [--packages FOLDER] [--only TEXT] [RELEASE...] [PART...]
#
#   --packages  what pack.sh has packed; without it, this script packs
#   --only      only the tests whose full name contains the text, and no sample program
#   RELEASE     a version in releases.txt; by default all
#   PART        template, samples, or a name in 'projects' below; by default all
#
# The logs, and the plan that says why a test does not run, stay in out/released-programs.
set -u -o pipefail
here=$(dirname "$(realpath "$0")")
root=$(realpath "$here/../../..")

declare -A projects=(
  [cluster]=RaftAkka.Cluster.Tests
  [persistence]=RaftAkka.Persistence.Tests
  [hosting]=RaftAkka.Hosting.Tests
  [testkit]=RaftAkka.TestKit.Tests
)
all_parts=(template samples "${!projects[@]}")

refuse() { echo "$*" >&2; exit 2; }

commit_of() { awk -v version="$1" '$1 == version { print $2 }' "$here/releases.txt"; }

# NuGet reads the packages of others from the user's cache. Ours must not come from there, or go there,
# because each build has the same version.
prepare_nuget() {
  mkdir "$work/downloaded"
  find "${NUGET_PACKAGES:-$HOME/.nuget/packages}/" -mindepth 1 -maxdepth 1 ! -name 'raftakka*' \
    -exec ln -st "$work/downloaded" {} +
  export NUGET_PACKAGES=$work/restored NUGET_FALLBACK_PACKAGES=$work/downloaded

  # The template's settings take our packages only from the folder 'packages'.
  cp "$root/src/RaftAkka.Templates/content/nuget.config" "$work"
  ln -s "$packages" "$work/packages"
}

# The release's reference assemblies are in the first api.zip after it.
extract() {
  local commit recorded
  commit=$(commit_of "$release")
  recorded=$(git rev-list "$commit..HEAD" -- tests/compatibility/api.zip | tail -n 1) && [ -n "$recorded" ] ||
    refuse "The git history lacks release $release ($commit), or a commit of api.zip after it."

  mkdir -p "$old" &&
    git archive "$commit" | tar -x -C "$old" &&
    git show "$recorded:tests/compatibility/api.zip" >"$old/api.zip" &&
    unzip -q "$old/api.zip" -d "$old/api"
}

build() {
  dotnet build "$1" -c Release -m:1 -v q --nologo -p:RunAnalyzers=false -p:NuGetAudit=false \
    -p:CustomAfterDirectoryBuildTargets="$here/Old.targets" -p:OldRoot="$old" -p:RaftAkkaVersion="$version" \
    -p:TodaysPackages="$packages" -p:TodaysJudge="$judge"
}

# run_tests FOLDER ASSEMBLY
run_tests() {
  local skips
  cp "$1/obj/plan/plan.txt" "$results" || return

  # Expected differences fail too, so the judge decides, and not this status.
  tests/release/isolated.sh dotnet test "$1"/bin/Release/*/"$2.dll" ${only:+--filter "FullyQualifiedName~$only"} \
    --settings tests/tests.runsettings --logger 'trx;LogFileName=tests.trx' --results-directory "$results" \
    --blame-hang-timeout 5m --blame-hang-dump-type none >"$results/tests.log" 2>&1

  dotnet "$judge" judge "$results" "$results/tests.trx" "$here/expected/$release-$part.txt" "$only" || return
  skips=$(.ci/unexpected-skips "$results/tests.trx")
  [ -z "$skips" ] || { printf 'These tests must not be skipped:\n%s\n' "$skips"; return 1; }
}

run_program() {
  [ -z "$only" ] || return 0
  tests/release/isolated.sh timeout --foreground 10m "$@" >>"$results/programs.log" 2>&1 && return
  tail -n 20 "$results/programs.log"
  echo "This program has failed: $*"
  return 1
}

check_template() {
  local application=$old/Shop hive=(--debug:custom-hive "$old/hive")
  dotnet new install "$old/src/RaftAkka.Templates/content" "${hive[@]}" >/dev/null &&
    dotnet new raftakka -o "$application" --no-update-check "${hive[@]}" >/dev/null &&
    ln -s "$packages" "$application/packages" &&
    build "$application/tests" &&
    run_tests "$application/tests" Shop.Tests &&
    run_program "$here/use-template.sh" "$application"
}

# A sample has tests, or is a program that checks its own results.
check_samples() {
  local project sample status=0
  for project in "$old"/docs/samples/*/*.csproj; do
    sample=$(dirname "$project")
    if ! build "$sample"; then
      status=1
    elif [ -d "$sample/obj/plan" ]; then
      run_tests "$sample" "${sample##*/}" || status=1
    else
      run_program dotnet "$sample"/bin/Release/*/"${sample##*/}.dll" || status=1
    fi
  done
  return $status
}

check_project() { build "$old/tests/$1" && run_tests "$old/tests/$1" "$1"; }

check_part() {
  case $part in
    template) check_template ;;
    samples) check_samples ;;
    *) check_project "${projects[$part]}" ;;
  esac
}

# Some tests check the mode of the garbage collector, which this variable would override.
unset DOTNET_gcConcurrent

packages='' only='' releases=() parts=()
while (($#)); do
  if [ "$1" = --packages ]; then
    packages=$(realpath "${2:?give a folder after --packages}") || exit 2
    shift
  elif [ "$1" = --only ]; then
    only=${2:?give a text after --only}
    shift
  elif [ -n "$(commit_of "$1")" ]; then
    releases+=("$1")
  elif [[ " ${all_parts[*]} " == *" $1 "* ]]; then
    parts+=("$1")
  else
    refuse "'$1' is no option, no version in $here/releases.txt, and none of the parts: ${all_parts[*]}."
  fi
  shift
done
((${#parts[@]})) || parts=("${all_parts[@]}")
((${#releases[@]})) || mapfile -t releases < <(cut -d' ' -f1 "$here/releases.txt")
((${#releases[@]})) || refuse "$here/releases.txt names no release."

cd "$root" || exit 2
work=$(mktemp -d) || exit 2
trap 'rm -rf "$work"' EXIT

if [ -z "$packages" ]; then
  packages=$work/packed
  "$here/pack.sh" "$packages" || exit 1
fi
version=$(find "$packages" -name 'RaftAkka.[0-9]*.nupkg' -printf '%f' | sed 's/^RaftAkka.//; s/.nupkg$//')
[ -n "$version" ] || refuse "$packages lacks the package RaftAkka. Fill it with $here/pack.sh."
judge=$(dotnet build "$here/judge" -t:Build -getProperty:TargetPath) || exit 1
prepare_nuget

table=() status=0
for release in "${releases[@]}"; do
  old=$work/$release
  extract || exit 1
  for part in "${parts[@]}"; do
    echo "== $release $part"
    results=$root/out/released-programs/$release-$part began=$SECONDS outcome=passed
    rm -rf "$results"
    mkdir -p "$results"
    check_part || outcome=FAILED status=1
    table+=("$(printf '%-8s %-14s %5d s  %s' "$release" "$part" $((SECONDS - began)) $outcome)")
  done
done

printf '%s\n' '' "${table[@]}" '' "The logs are in out/released-programs."
if [ $status != 0 ]; then
  trap - EXIT
  echo "The built programs stay in $work, so that you can repeat a test. Delete that folder afterwards."
fi
exit $status
