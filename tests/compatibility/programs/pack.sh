#!/usr/bin/env bash
# Packs the libraries of this checkout for run.sh. After 'dotnet build', it only compiles the two tools.
#   tests/compatibility/programs/pack.sh FOLDER
set -eu -o pipefail
packages=$(realpath -m "${1:?give a folder for the packages}")
cd "$(dirname "$0")/../../.."
mkdir -p "$packages/launchers"
rm -f "$packages"/RaftAkka.*.nupkg

solution=$packages/libraries.slnx
{
  echo '<Solution>'
  printf '  <Project Path="%s" />\n' "$PWD"/src/*/*.csproj | grep -v RaftAkka.Templates
  echo '</Solution>'
} >"$solution"

# The releases' programs have older dependencies than our tools pin. So here the tools get the libraries' lower bounds,
# until their next restore, and the committed lock files stay as they are.
unpinned=(-p:CentralPackageTransitivePinningEnabled=false -p:NuGetLockFilePath=obj/unpinned.lock.json)
dotnet build "$solution" -c Release -m:1 -v q --nologo "${unpinned[@]}"

# The tests also call the two tools within their own process, and no project can reference a tool's package.
# So the tools are packed as libraries, and the files that start them lie beside the packages.
dotnet msbuild "$solution" -t:Pack -m:1 -v:q -nologo -p:Configuration=Release -p:NoBuild=true "${unpinned[@]}" \
  -p:PackAsTool=false -p:IncludeSymbols=false -p:NoWarn=NU5104 -p:PackageOutputPath="$packages"
for tool in RaftAkka.Tool RaftAkka.Persistence.Server; do
  cp src/$tool/bin/Release/*/$tool{,.deps.json,.runtimeconfig.json} "$packages/launchers"
done
