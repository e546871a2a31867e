#!/usr/bin/env bash
# Builds the native executable, and runs the process tests and etcd's clients on it. Needs gcc or clang.
#
#   tests/native.sh
set -eu -o pipefail
cd "$(dirname "$0")/.."

dotnet publish src/RaftAkka.Tool -c Release -p:Native=true -o out/native --nologo
export RAFTAKKA=$PWD/out/native/raftakka
dotnet test tests/RaftAkka.Processes -c Release --filter 'Tier!=3' --nologo
tests/etcd/run.sh quick
