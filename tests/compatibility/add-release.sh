#!/usr/bin/env bash
# Records the names, the data and the programs of this checkout as those that later builds must keep working.
# First append each new HTTP route to names.txt, because the tests cannot list routes.
#   tests/compatibility/add-release.sh COMMIT [--unchecked]
# The commit's src must equal that of this checkout. The gate of tests/release.sh must have passed on the commit,
# unless you say --unchecked.
set -eu -o pipefail
release=${1:?give the commit of the release}
cd "$(dirname "$0")/../.."
git diff --quiet "$release" -- src || { echo "src differs from that of commit $release"; exit 1; }

if [ "${2:-}" != --unchecked ] && ! tests/release.sh --gate --check "$release"; then
  echo "The gate has not passed on $release. Check that commit out, and run 'tests/release.sh --gate'."
  echo "To record the release without the gate: $0 $release --unchecked"
  exit 1
fi

dotnet test tests/RaftAkka.Tool.Tests -c Release --filter ReleasedNamesTests
tests/compatibility/add-data.sh "$release" .

names=tests/compatibility/names.txt
LC_ALL=C sort -u -o "$names" "$names" tests/RaftAkka.Tool.Tests/bin/Release/*/new-names.txt
sed -i "s/^old=.*/old=\${1:-$release}/" tests/campaigns/operations/upgrade.sh

version=$(dotnet msbuild src/RaftAkka -getProperty:Version)
echo "$version $(git rev-parse --short=8 "$release")" >>tests/compatibility/programs/releases.txt
