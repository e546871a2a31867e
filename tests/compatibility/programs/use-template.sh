#!/usr/bin/env bash
# Uses the built application of a template over HTTP, through a crash. Its own tests do not run Program.cs.
#   tests/compatibility/programs/use-template.sh FOLDER
set -eu -o pipefail
cd "${1:?give the folder of the application}/app"
log=$PWD/../application.log

# eventually TEXT COMMAND...: waits until the command prints the text.
eventually() {
  local end=$((SECONDS + 120)) output
  until output=$("${@:2}" 2>&1) && [[ $output == *"$1"* ]]; do
    ((SECONDS < end)) && kill -0 "$process" || fail "$1" "${*:2}" "$output"
    sleep 0.2
  done
}

# expect TEXT COMMAND...
expect() {
  local output
  output=$("${@:2}" 2>&1) && [[ $output == *"$1"* ]] || fail "$1" "${*:2}" "$output"
}

fail() {
  tail -n 20 "$log"
  echo "Expected '$1' from '$2', but got: $3"
  exit 1
}

# http METHOD PATH OPTION...
http() { curl -sS --noproxy '*' --max-time 60 -w ' status %{http_code}' -X "$1" "$address/$2" "${@:3}"; }

# start TIME_TO_PAY
start() {
  : >"$log"
  dotnet bin/Release/*/Shop.dll --environment=Development --urls=http://127.0.0.1:0 --PayWithin="$1" \
    --RaftCluster:BackupTarget=../backups >>"$log" 2>&1 &
  process=$!
  eventually 'Now listening on: ' cat "$log"
  address=$(grep -oPm1 'Now listening on: \K.*' "$log")   # The private port comes second.
  eventually 'status 200' http GET ready
}

crash() { { kill -KILL "$process" && wait "$process"; } 2>/dev/null || true; }
trap crash EXIT

start 01:00:00
expect 'status 200' http PUT 'orders/apples?amount=30'
expect 'status 409' http PUT 'orders/apples?amount=31'
expect 'status 200' http POST orders/apples/pay

expect 'status 200' http PUT 'orders/pears?amount=2' --json '{"customer":"ann","items":["pear"]}'
expect 'status 200' http POST orders/pears/pay
eventually '{"paidOrders":1,"spent":2}' http GET customers/ann
expect 'status 204' http DELETE customers/ann
expect 'status 404' http GET orders/pears
expect '{"paidOrders":0,"spent":0}' http GET customers/ann

crash
start 00:00:00
expect '{"status":"Paid","amount":30}' http GET orders/apples
expect 'status 200' http PUT 'orders/books?amount=50'
eventually '[{"id":"books","amount":50,"status":"Expired"},{"id":"apples","amount":30,"status":"Paid"}]' \
  http GET orders
eventually .backup find ../backups -type f
