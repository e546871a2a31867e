#!/usr/bin/env bash
# Builds the service's third release with RaftAkka 0.8.0, and its fourth with the present sources, into
# out/wallets. Name that folder in the variable WALLETS. Needs the git history.
set -eu -o pipefail
cd "$(dirname "$0")/../../.."

release=$(mktemp -d)
trap 'rm -rf "$release"' EXIT
tests/compatibility/sources.sh 513d23fc "$release"
tar -c --exclude=bin --exclude=obj tests/campaigns/wallets | tar -x -C "$release"
dotnet build "$release/tests/campaigns/wallets/Release3" -p:With080=true -c Release -o out/wallets/Release3 --nologo -v q
dotnet build tests/campaigns/wallets/Release4 -c Release --nologo -v q
rm -rf out/wallets/Release4
cp -r tests/campaigns/wallets/Release4/bin/Release/net11.0 out/wallets/Release4
