#!/usr/bin/env bash
# Builds the service's first release with RaftAkka 0.7.0, and its second with the present sources, into
# out/wallets. Name that folder in the variable WALLETS. Needs the git history.
set -eu -o pipefail
cd "$(dirname "$0")/../.."

release=$(mktemp -d)
trap 'rm -rf "$release"' EXIT
git archive 4fad736b | tar -x -C "$release"
tar -c --exclude=bin --exclude=obj tests/wallets | tar -x -C "$release"
dotnet build "$release/tests/wallets/Release1" -c Release -o out/wallets/Release1 --nologo -v q
dotnet build tests/wallets/Release2 -c Release --nologo -v q
rm -rf out/wallets/Release2
cp -r tests/wallets/Release2/bin/Release/net10.0 out/wallets/Release2
