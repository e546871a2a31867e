#!/usr/bin/env bash
# Runs a test project on .NET for Windows, under Wine. Build it with -c Release first.
#   tests/campaigns/wine/run.sh PROJECT [OPTIONS of xunit's console runner, such as -namespace RaftAkka.Tests.Log]
# Choose few tests at a time: the runner is unreliable under Wine 8.
set -eu -o pipefail
cd "$(dirname "$0")/../../.."
project=${1:?name a test project, such as RaftAkka.Tests}
shift
command -v wine >/dev/null || { echo "wine is missing: install the packages wine and wine64"; exit 2; }

work=${XDG_CACHE_HOME:-$HOME/.cache}/raftakka-wine
version=$(dotnet --list-runtimes | awk '$1 == "Microsoft.NETCore.App" && $2 ~ /^10\./ { found = $2 } END { print found }')
xunit=$(sed -n 's/.*Include="xunit" Version="\([^"]*\)".*/\1/p' Directory.Packages.props)
packages=${NUGET_PACKAGES:-$HOME/.nuget/packages}

# Assembles an installation of .NET for Windows from its runtime packs.
install_dotnet() {
  local download framework
  download=$(mktemp -d)
  cat >"$download/packs.csproj" <<END
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
  <ItemGroup>
    <PackageDownload Include="Microsoft.NETCore.App.Runtime.win-x64;Microsoft.AspNetCore.App.Runtime.win-x64" Version="[$version]" />
    <PackageDownload Include="Microsoft.NETCore.App.Host.win-x64" Version="[$version]" />
    <PackageDownload Include="xunit.runner.console" Version="[$xunit]" />
  </ItemGroup>
</Project>
END
  dotnet restore "$download" -v quiet
  rm -r "$download"
  for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
    mkdir -p "$work/shared/$framework/$version"
    cp "$packages/${framework,,}.runtime.win-x64/$version"/runtimes/win-x64/{native,lib/net11.0}/* "$work/shared/$framework/$version"
  done
  install -D -t "$work/host/fxr/$version" "$work/shared/Microsoft.NETCore.App/$version/hostfxr.dll"
  wine winecfg -v win10
}

# Writes an executable that starts an assembly. As in the SDK, the assembly's name replaces a placeholder in the host.
write_executable() {
  ASSEMBLY=$1 perl -0777 -pe 's/c3ab8ff13720e8ad9047dd39466b3c8974e592c2fa383d4a3960714caef0c4f2/pack("a64", $ENV{ASSEMBLY})/e' \
    "$packages/microsoft.netcore.app.host.win-x64/$version/runtimes/win-x64/native/apphost.exe" >"$2"
}

export WINEPREFIX=$work/prefix WINEDEBUG=-all
[ -d "$work/host/fxr/$version" ] || install_dotnet

tool=src/RaftAkka.Tool/bin/Release/net11.0
[ ! -d $tool ] || write_executable RaftAkka.Tool.dll $tool/raftakka.exe

tests=tests/$project/bin/Release/wine
rm -rf "$tests"
cp -r "tests/$project/bin/Release/net11.0" "$tests"
cp "$packages/xunit.runner.console/$xunit"/tools/net6.0/*.dll "$tests"
cp "$tests/$project.runtimeconfig.json" "$tests/xunit.console.runtimeconfig.json"
write_executable xunit.console.dll "$tests/xunit.console.exe"

cd "$tests"
export DOTNET_EnableWriteXorExecute=0   # This protection maps code twice, and each mapping is a call to Wine's server.
DOTNET_ROOT="Z:${work//\//\\}" wine xunit.console.exe "$project.dll" -nocolor -parallel none "$@"
