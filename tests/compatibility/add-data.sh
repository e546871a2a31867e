#!/usr/bin/env bash
# Lets a release write the fixtures in data/NAME, which every later build must open.
#   tests/compatibility/add-data.sh NAME [COMMIT | FOLDER]     the release's sources; default: the commit NAME
set -eu -o pipefail
name=${1:?give the name of the release}
sources=${2:-$name}
here=$(realpath "$(dirname "$0")")
[ ! -e "$here/data/$name" ] || { echo "data/$name exists, and a release's data never changes"; exit 1; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ ! -d "$sources" ]; then
  "$here/sources.sh" "$sources" "$work/sources"
  sources=$work/sources
fi

cp -r "$here/writer" "$work"
mv "$work/writer/Writer.xml" "$work/writer/Writer.csproj"
dotnet run -c Release --project "$work/writer" -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false \
  -p:ReleaseName="$name" -p:ReleaseSources="$(realpath "$sources")" \
  -p:Samples="$(realpath "$here/../../docs/samples")" -- "$work/data" "$name"
mkdir -p "$here/data"
mv "$work/data" "$here/data/$name"
