#!/usr/bin/env bash
# Builds this folder's service with release 0.6.0, into out/rivals-0.6.0. Needs the git history.
set -eu -o pipefail
cd "$(dirname "$0")/../../.."

release=$(mktemp -d)
trap 'rm -rf "$release"' EXIT
git archive 1783075d | tar -x -C "$release"
tar -c --exclude=bin --exclude=obj tests/benchmarks/rivals src/RaftAkka.Templates/content/app/appsettings.json |
  tar -x -C "$release"
dotnet publish "$release/tests/benchmarks/rivals" -c Release -o out/rivals-0.6.0 --nologo -v q
