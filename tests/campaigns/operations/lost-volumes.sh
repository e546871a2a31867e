#!/usr/bin/env bash
# An application loses all three volumes, and comes back from a bucket of SeaweedFS. Then its backups are checked.
# Needs curl, SeaweedFS's weed on the PATH, and what tests/release/isolated.sh needs. Each takes two or three minutes.
#
#   tests/campaigns/operations/lost-volumes.sh [sample]   the sample's shop, under load
#   tests/campaigns/operations/lost-volumes.sh template   a new application of the packed template, through the tutorial
set -eu -o pipefail
cd "$(dirname "$0")/../../.."
command -v weed >/dev/null || { echo "There is no weed on the PATH. Install SeaweedFS." >&2; exit 2; }

application=${1:-sample}
case $application in
  sample) projects='docs/samples/Shop src/RaftAkka.Persistence.Server' ;;
  template) projects=tests/RaftAkka.Repository.Tests ;;
  *) echo "Unknown application '$application'. Usage: $0 [sample | template]" >&2; exit 2 ;;
esac

if [ -z "${BUILT:-}" ]; then
  for project in $projects; do dotnet build "$project" -c Release --nologo -v q; done
fi
if [ "${2:-}" != isolated ]; then
  BUILT=1 exec tests/release/isolated.sh tests/campaigns/operations/lost-volumes.sh "$application" isolated
fi

work=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null; wait 2>/dev/null; rm -rf "$work"' EXIT
. tests/campaigns/operations/bucket.sh "$work"

target=s3://backups/shop
if [ "$application" = sample ]; then
  dotnet docs/samples/Shop/bin/Release/net11.0/Shop.dll lost-volumes $target
else
  TUTORIAL_TARGET=$target dotnet test $projects/bin/Release/net11.0/RaftAkka.Repository.Tests.dll --nologo \
    --filter FullyQualifiedName~TemplateTests.The_tutorial
fi
src/RaftAkka.Persistence.Server/bin/Release/net11.0/raftakka-journal backups check $target
