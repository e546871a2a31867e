#!/usr/bin/env bash
# Builds the template and the samples of each release in releases.txt against today's packages, and runs them.
# broken-RELEASE.txt lists what no longer compiles, with its upgrade step in the changelog.
# Needs the git history, curl, perl and what tests/release/isolated.sh needs.
#
#   tests/compatibility/programs/run.sh [template | samples]
#
# The logs stay in out/released-programs.
set -u -o pipefail
here=$(dirname "$(realpath "$0")")
root=$(realpath "$here/../../..")

fail() { echo "$*"; return 1; }

# The template and the tools are no libraries. The target Pack reuses the build, unlike 'dotnet pack'.
pack() {
  local solution=$work/libraries.slnx
  {
    echo '<Solution>'
    grep -LE 'PackAsTool|PackageType' "$root"/src/*/*.csproj | sed 's|.*|  <Project Path="&" />|'
    echo '</Solution>'
  } >"$solution"
  dotnet build "$solution" -c Release -m:1 -v q --nologo &&
    dotnet msbuild "$solution" -t:Pack -m:1 -v:q -nologo -p:Configuration=Release -p:NoBuild=true \
      -p:IncludeSymbols=false -p:PackageOutputPath="$work/packages"
}

# NuGet reads the packages of others from the user's cache. Ours must not come from there, or go there,
# because each build has the same version.
prepare_nuget() {
  mkdir "$work/downloaded"
  find "${NUGET_PACKAGES:-$HOME/.nuget/packages}/" -mindepth 1 -maxdepth 1 ! -name 'raftakka*' \
    -exec ln -st "$work/downloaded" {} +
  export NUGET_PACKAGES=$work/restored NUGET_FALLBACK_PACKAGES=$work/downloaded

  # The template's settings take our packages only from the folder 'packages'.
  cp "$root/src/RaftAkka.Templates/content/nuget.config" "$work"
}

# The upgrade step that each program needs: today's target framework. The samples also pin our dependencies.
upgrade_dotnet() {
  local framework
  framework=$(dotnet msbuild src/RaftAkka -getProperty:TargetFramework) &&
    find "$old" -name Directory.Build.props -exec sed -i -E "s|(<TargetFramework>)[^<]+|\1$framework|" {} + &&
    cp Directory.Packages.props "$old" &&
    rm "$old/Directory.Build.rsp"
}

build() {
  dotnet build "$@" -c Release -m:1 -v q --nologo -p:RunAnalyzers=false -p:NuGetAudit=false \
    -p:CustomAfterDirectoryBuildTargets="$here/Old.targets" -p:OldRoot="$old" -p:RaftAkkaVersion="$version"
}

run() {
  tests/release/isolated.sh timeout --foreground 10m "$@" >>"$results/programs.log" 2>&1 && return
  tail -n 40 "$results/programs.log"
  fail "This has failed: $*"
}

# run_tests FOLDER ASSEMBLY
run_tests() {
  local trx=$results/$2.trx skips
  run dotnet test "$1"/bin/Release/*/"$2.dll" --settings tests/tests.runsettings \
    --logger "trx;LogFileName=$trx" || return
  grep -oE ' passed="[1-9][0-9]*"' "$trx" | sed "s/^/$2:/" || fail "No test of $2 has run." || return
  skips=$(.ci/unexpected-skips "$trx")
  [ -z "$skips" ] || fail "These tests must not be skipped: $skips"
}

check_template() {
  local application=$old/Shop hive=(--debug:custom-hive "$old/hive")
  dotnet new install "$old/src/RaftAkka.Templates/content" "${hive[@]}" >/dev/null &&
    dotnet new raftakka -o "$application" --no-update-check "${hive[@]}" >/dev/null &&
    ln -s "$work/packages" "$application/packages" &&
    build "$application/tests" &&
    run_tests "$application/tests" Shop.Tests &&
    run "$here/use-template.sh" "$application"
}

# Fills 'broken'. Each entry needs a step in the last column of a table in the changelog of a later release.
read_broken() {
  local list=$here/broken-$release.txt steps step='' line
  broken=()
  [ -f "$list" ] || return 0
  steps=$(sed "/^## $release/q" CHANGELOG.md | awk -F'|' '/^\|/ { print $(NF - 1) }')
  while read -r line; do
    case $line in
      '' | '#'*) ;;
      'step '*) step=${line#step } ;;
      *)
        [ -n "$step" ] && [[ $steps == *"$step"* ]] ||
          fail "CHANGELOG.md lacks the upgrade step of $line: '$step'. Add a breaking change." || return
        broken+=("$line")
        ;;
    esac
  done <"$list"
}

# leave_out FILE [NAME]: empties a file, or removes the paragraph that declares a class or method.
leave_out() {
  local file=$samples/$1
  [ -f "$file" ] || fail "Release $release has no sample $1." || return
  if [ $# = 1 ]; then
    # An executable needs an entry point.
    if [[ $1 == */Program.cs ]]; then echo 'return;'; fi >"$file"
  else
    NAME=$2 perl -0pi -e 's/\n\n(.+\n)*?( *)public .*(class|Task|void) $ENV{NAME}\b(?s:.*?)\n\2}//' "$file"
  fi
}

# Restores the samples, and leaves out all broken parts but one.
leave_out_all_but() {
  local entry
  git archive "$commit" 'docs/samples/*.cs' | tar -xm -C "$old" || return
  for entry in "${broken[@]}"; do
    [ "$entry" = "$1" ] || leave_out $entry || return
  done
}

# A sample has tests, or is a program that checks its own results.
check_sample() {
  build "$samples/$1" || return
  if grep -q Microsoft.NET.Test.Sdk "$samples/$1/$1.csproj"; then
    # The upgrade step of a test that hosts one instance without the test kit.
    ASPNETCORE_ENVIRONMENT=Development run_tests "$samples/$1" "$1"
  elif printf '%s\n' "${broken[@]}" | grep -qxF "$1/Program.cs"; then
    echo "$1: the rest compiles, but its program is listed as broken"
  else
    run dotnet "$samples/$1"/bin/Release/*/"$1.dll" && echo "$1: passed"
  fi
}

# A part that compiles beside the rest of its project must leave the list, so that it runs again.
check_still_broken() {
  local output
  leave_out_all_but "$1" || return
  output=$(build "$samples/${1%%/*}" --no-restore 2>&1)
  grep -q "^$samples/${1%% *}(.*: error CS" <<<"$output" ||
    fail "$1 has no compile error. Remove it from broken-$release.txt."
}

check_samples() {
  local samples=$old/docs/samples broken project entry status=0
  read_broken && leave_out_all_but '' || return

  # No other check runs our libraries with the oldest Akka that they accept.
  sed -i -E "/Include=\"Akka[.\"]/s/Version=\"[0-9.]+\"/Version=\"$oldest_akka\"/" "$old/Directory.Packages.props"

  for project in "$samples"/*/*.csproj; do check_sample "$(basename "$project" .csproj)" || status=1; done
  for entry in "${broken[@]}"; do check_still_broken "$entry" || status=1; done
  return $status
}

case $* in
  '') parts=(template samples) ;;
  template | samples) parts=("$1") ;;
  *) echo "'$*' is no part. Give template, samples or nothing." >&2; exit 2 ;;
esac

# Some tests check the mode of the garbage collector, which this variable would override.
unset DOTNET_gcConcurrent

cd "$root" || exit 2
work=$(mktemp -d) || exit 2
trap 'rm -rf "$work"' EXIT

pack || exit 1
version=$(dotnet msbuild src/RaftAkka -getProperty:Version) || exit 1
oldest_akka=$(grep -oPm1 'Version="\[\K[0-9.]+' Directory.Packages.props) || exit 1
prepare_nuget

mapfile -t releases <"$here/releases.txt"
table=() status=0
for line in "${releases[@]}"; do
  read -r release commit <<<"$line"
  old=$work/$release
  "$here/../sources.sh" "$commit" "$old" ||
    fail "The git history lacks release $release ($commit). Run 'git fetch --unshallow'." || exit 2
  upgrade_dotnet || exit 1

  for part in "${parts[@]}"; do
    echo "== $release $part"
    results=$root/out/released-programs/$release-$part began=$SECONDS outcome=passed
    rm -rf "$results"
    mkdir -p "$results"
    "check_$part" || outcome=FAILED status=1
    table+=("$(printf '%-8s %-10s %5d s  %s' "$release" "$part" $((SECONDS - began)) $outcome)")
  done
done
((${#table[@]})) || fail "$here/releases.txt names no release." || exit 2

printf '%s\n' '' "${table[@]}" '' "The logs are in out/released-programs."
if [ $status != 0 ]; then
  trap - EXIT
  echo "The programs stay in $work, so that you can repeat a test. Delete that folder afterwards."
fi
exit $status
