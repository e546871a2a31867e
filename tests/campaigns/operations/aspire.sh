#!/usr/bin/env bash
# Builds the template's Aspire host, which needs NuGet's feed, and runs its three instances in a network of their own.
#
#   tests/campaigns/operations/aspire.sh
source "$(dirname "$0")/cluster.sh"
export DOTNET_CLI_HOME=$work/sdk ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true
if [ -z "${RAFTAKKA_ISOLATED:-}" ]; then
  NUGET_PACKAGES=${NUGET_PACKAGES:-$HOME/.nuget/packages} dotnet build "$root/src/RaftAkka.Templates" -t:Install -v quiet
  dotnet new raftakka --aspire -o "$work/Shop"
  dotnet build "$work/Shop/apphost" -p:RestorePackagesPath="$work/packages" -v quiet
fi
RAFTAKKA=unused isolate "$@"

get() { curl --silent --noproxy '*' --max-time 10 --fail-with-body "http://127.0.0.1:$1"; }
dotnet run --no-build --project "$work/Shop/apphost" >"$work/apphost.log" 2>&1 &
for n in 1 2 3; do
  eventually get "500$n/ready"
  get "510$n/raft/health" | grep raft-cluster >/dev/null || fail "the private port of instance $n has no reasons"
done
ok "Aspire starts three instances, which accept its secret"
