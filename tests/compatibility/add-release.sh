#!/usr/bin/env bash
# Makes the API, the names and the data of this checkout those that later builds must keep. Needs zip.
# First append each new HTTP route to names.txt, because the tests cannot list routes.
#   tests/compatibility/add-release.sh COMMIT [--unchecked]
# The commit's src must equal that of this checkout. The gate of tests/release.sh must have passed on the commit,
# unless you say --unchecked.
set -eu -o pipefail
release=${1:?give the commit of the release}
cd "$(dirname "$0")/../.."
command -v zip >/dev/null || { echo "zip is missing: install it"; exit 1; }
git diff --quiet "$release" -- src || { echo "src differs from that of commit $release"; exit 1; }

if [ "${2:-}" != --unchecked ] && ! tests/release.sh --gate --check "$release"; then
  echo "The gate has not passed on $release. Check that commit out, and run 'tests/release.sh --gate'."
  echo "To record the release without the gate: $0 $release --unchecked"
  exit 1
fi

# This build keeps the last release's API, so it can replace that as the baseline.
dotnet test tests/RaftAkka.Repository.Tests -c Release --filter ApiTests
dotnet test tests/RaftAkka.Tool.Tests -c Release --filter ReleasedNamesTests
tests/compatibility/add-data.sh "$release" .

# The template's package ships no assembly.
zip -9jqX tests/compatibility/api.zip src/*/obj/Release/*/ref/*.dll \
  tests/RaftAkka.Repository.Tests/PublicApi/*.approved.txt -x '*RaftAkka.Templates.dll'

names=tests/compatibility/names.txt
cat tests/RaftAkka.Tool.Tests/bin/Release/*/new-names.txt >>"$names"
checksum=$(sha256sum <"$names" | cut -d' ' -f1)
echo "# end of $release: $checksum" >>"$names"
sed -i "s/^old=.*/old=\${1:-$release}/" tests/campaigns/operations/upgrade.sh

types=tests/compatibility/type-names.txt
git grep -ohP '(?<=")RaftAkka(\.\w+)+, ?RaftAkka(\.\w+)*(?=\\?")' -- src docs hocon | LC_ALL=C sort -u -o "$types" "$types" -

version=$(dotnet msbuild src/RaftAkka -getProperty:Version)
echo "$version $(git rev-parse --short=8 "$release")" >>tests/compatibility/programs/releases.txt
