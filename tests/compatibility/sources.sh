#!/usr/bin/env bash
# Copies the sources of a release from the git history into a folder, in which today's SDK can build them.
# They keep their target framework and their dependencies, and run on today's runtime.
#   tests/compatibility/sources.sh COMMIT FOLDER
set -eu -o pipefail
commit=${1:?give the commit of the release} folder=${2:?give a folder}
mkdir -p "$folder"
git -C "$(dirname "$0")/../.." archive "$commit" | tar -x -C "$folder"
rm -f "$folder/global.json"

# A later compiler has further warnings.
echo '-p:RollForward=Major -p:TreatWarningsAsErrors=false' >"$folder/Directory.Build.rsp"
