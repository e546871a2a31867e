#!/usr/bin/env bash
# Builds the native executable, and runs the process tests and etcd's clients on it. Needs gcc or clang, and
# what .ci/run needs.
#
#   tests/release/native.sh
set -eu -o pipefail
cd "$(dirname "$0")/../.."
. tests/release/release-functions.sh

dotnet publish src/RaftAkka.Tool -c Release -p:Native=true -o out/native --nologo
export RAFTAKKA=$PWD/out/native/raftakka
dotnet build tests/RaftAkka.Processes --nologo -v q
seaweed

# All tiers. AllLimitsTests also measures a second program, which is never native.
without_skips tests/release/isolated.sh dotnet test tests/RaftAkka.Processes --no-build \
  --filter 'FullyQualifiedName!~AllLimitsTests'
tests/campaigns/etcd/run.sh quick
