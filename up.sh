#!/usr/bin/env bash
# Builds raftakka as quickly as possible, and runs 'raftakka up' with the given arguments.
set -eu
tool=$(dirname "$0")/src/RaftAkka.Tool

# The checks and the files that a first run does not need. The next ordinary build compiles again, with them.
without=(
  -p:RunAnalyzers=false -p:Nullable=annotations -p:NuGetAudit=false
  -p:GenerateDocumentationFile=false -p:DebugType=none -p:ProduceReferenceAssembly=false
)

# A new compiler spends much of its time on compiling itself. These settings optimize its hot methods early and
# only once, and collect garbage rarely. The numbers are hexadecimal.
DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=400 DOTNET_TC_CallCountingDelayMs=1 \
  DOTNET_EnableWriteXorExecute=0 \
  DOTNET_GCgen0size=0x4000000 DOTNET_GCDynamicAdaptationMode=0 DOTNET_gcConcurrent=0 \
  dotnet build "$tool" -c Release "${without[@]}" --nologo -v q >&2

exec dotnet "$tool/bin/Release/net11.0/RaftAkka.Tool.dll" up "$@"
