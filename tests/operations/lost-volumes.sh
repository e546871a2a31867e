#!/usr/bin/env bash
# An application loses all three volumes, and comes back from a bucket of SeaweedFS. Then its backups are checked.
# Needs curl, SeaweedFS's weed on the PATH, and what tests/isolated.sh needs. Each takes two or three minutes.
#
#   tests/operations/lost-volumes.sh [sample]   the sample's shop, under load
#   tests/operations/lost-volumes.sh template   a new application of the packed template, through the tutorial
set -eu -o pipefail
cd "$(dirname "$0")/../.."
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
  BUILT=1 exec tests/isolated.sh tests/operations/lost-volumes.sh "$application" isolated
fi

work=$(mktemp -d)
trap 'kill -9 $(jobs -p) 2>/dev/null; wait 2>/dev/null; rm -rf "$work"' EXIT
port=9000
unset AWS_PROFILE AWS_SESSION_TOKEN AWS_ENDPOINT_URL_S3 AWS_IGNORE_CONFIGURED_ENDPOINT_URLS
export AWS_ACCESS_KEY_ID=shop AWS_SECRET_ACCESS_KEY=secret-$RANDOM AWS_REGION=us-east-1
export AWS_ENDPOINT_URL=http://127.0.0.1:$port AWS_EC2_METADATA_DISABLED=true no_proxy=127.0.0.1

weed server -s3 -dir="$work" -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false \
  -master.volumeSizeLimitMB=100 -volume.max=50 -volume.minFreeSpace=0 -s3.port.iceberg=0 \
  -s3.port=$port -s3.port.grpc=$((port + 1)) -master.port=$((port + 2)) -master.port.grpc=$((port + 3)) \
  -volume.port=$((port + 4)) -volume.port.grpc=$((port + 5)) -filer.port=$((port + 6)) -filer.port.grpc=$((port + 7)) \
  -s3.localSocket="$work/s3.sock" -filer.localSocket="$work/filer.sock" >"$work/weed.log" 2>&1 &
curl -sS --fail -o /dev/null --retry 60 --retry-delay 1 --retry-all-errors -X PUT "$AWS_ENDPOINT_URL/backups" \
  --aws-sigv4 "aws:amz:$AWS_REGION:s3" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" 2>"$work/curl.log" \
  || { tail "$work/curl.log" "$work/weed.log" >&2; exit 1; }

target=s3://backups/shop
if [ "$application" = sample ]; then
  dotnet docs/samples/Shop/bin/Release/net10.0/Shop.dll lost-volumes $target
else
  TUTORIAL_TARGET=$target dotnet test $projects/bin/Release/net10.0/RaftAkka.Repository.Tests.dll --nologo \
    --filter FullyQualifiedName~TemplateTests.The_tutorial
fi
src/RaftAkka.Persistence.Server/bin/Release/net10.0/raftakka-journal backups check $target
