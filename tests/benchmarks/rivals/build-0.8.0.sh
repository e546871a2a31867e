#!/usr/bin/env bash
# Builds this service as RaftAkka 0.8.0 has it, into out/rivals-0.8.0. Needs the git history.
set -eu -o pipefail
cd "$(dirname "$0")/../../.."

release=$(mktemp -d)
trap 'rm -rf "$release"' EXIT
tests/compatibility/sources.sh 513d23fc "$release"
dotnet build "$release/tests/benchmarks/rivals" -c Release -o out/rivals-0.8.0 --nologo -v q "$@"
