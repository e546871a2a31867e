#!/usr/bin/env bash
# Takes the template's application through a year: see "A year of an application" in tests/README.md.
# Needs curl, faketime, SeaweedFS's weed on the PATH, and what tests/release/isolated.sh needs.
#
#   tests/campaigns/year/run.sh SEED           all steps, in the order of that seed
#   tests/campaigns/year/run.sh SEED STEP...   only these steps
#
# The builds and the logs stay in the folder YEAR_WORK. Several years can share it, and run side by side.
set -eu -o pipefail
cd "$(dirname "$0")/../../.."
[ $# -gt 0 ] || { echo "Usage: $0 SEED [STEP...]" >&2; exit 2; }
for program in curl faketime weed; do
  command -v $program >/dev/null || { echo "There is no $program on the PATH. See $0." >&2; exit 2; }
done

work=$(realpath -m "${YEAR_WORK:-${TMPDIR:-/tmp}/raftakka-year}")
mkdir -p "$work"
if [ -z "${YEAR_BUILD:-}" ]; then
  YEAR_BUILD=$(flock "$work/lock" tests/campaigns/year/build.sh "$work")
fi
if [ -z "${YEAR_DRIVER:-}" ]; then
  project=RaftAkka.Campaigns
  flock "$work/lock" dotnet build tests/campaigns/$project -c Release -p:RunAnalyzers=false --nologo -v q
  YEAR_DRIVER=$PWD/tests/campaigns/$project/bin/Release/net11.0/$project.dll
fi
export YEAR_BUILD YEAR_DRIVER

# With its own processes and mounts, nothing of a year outlives it.
if [ $$ != 1 ]; then
  exec tests/release/isolated.sh unshare --mount --pid --fork --kill-child --mount-proc tests/campaigns/year/run.sh "$@"
fi

folder=$(mktemp -d "$work/seed-$1.XXXXXX")
echo "The logs are in $folder."
mkdir "$folder/tmp" "$folder/bucket"
mount -t tmpfs tmpfs "$folder/bucket"
export TMPDIR=$folder/tmp PATH=$YEAR_BUILD/tools/RaftAkka.Tool:$YEAR_BUILD/tools/RaftAkka.Persistence.Server:$PATH
. tests/campaigns/operations/bucket.sh "$folder/bucket"

# Up to five instances share this machine, and few of them live long: tests/tests.runsettings explains these.
export DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=1000
export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0 DOTNET_gcServer=0

status=0
dotnet "$YEAR_DRIVER" year "$YEAR_BUILD" "$folder" "$@" || status=$?

# The disks end with their mounts, so keep what they hold after a fault.
if [ $status = 1 ]; then cd "$folder" && tar --warning=no-file-ignored -cf disks.tar bucket shop?/disk; fi
exit $status
