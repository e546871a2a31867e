#!/usr/bin/env bash
# Opens the live page in headless Chromium while things happen to a cluster, checks what the page says, and saves pictures.
#
#   tests/campaigns/operations/page.sh [FOLDER]     where the pictures go; default: page-pictures
#
# Needs Node.js, Chromium (on the PATH, or named by CHROMIUM), and what cluster.sh names.
source "$(dirname "$0")/cluster.sh"
isolate "$@"
pictures=$(realpath -m "${1:-page-pictures}")
settings="snapshots.every-entries = 5000"

# look NAME SERVER WIDTH SCHEME TEXT: saves a picture as soon as the page contains the text, and fails if it never does.
look() {
  node "$root/tests/campaigns/operations/browse.mjs" "$(http "$2")/" "$5" "$pictures/$1.png" "$3" "$4" ||
    fail "$1: the page does not say: $5"
  ok "$1: $5"
}

mkdir -p "$pictures"
for n in 1 2 3; do start "$n"; done
ready 1 2 3

# A load, so that the lines have a past.
raftakka bench --rate 100 --seconds 900 >/dev/null 2>&1 &
raftakka watch greeting >/dev/null 2>&1 &
sleep 15

look three-servers "$(leader)" 1280 light $'Waiting watches\n1'
look three-servers-dark "$(leader)" 1280 dark "10.0.0.100"
look narrow 3 390 light "3 of 3 servers answer"

alone=$(leader)
partition add "$alone"
look partition-minority "$alone" 1280 light "1 of 3 servers answer"
look partition-majority $((alone % 3 + 1)) 1280 light "2 of 3 servers answer"
partition delete "$alone"
look healed "$alone" 1280 light "3 of 3 servers answer"

# It is a learner until it has caught up, and that takes only a moment. So the picture is taken before it starts.
raftakka member add n4 "$(address 4)" --timeout 5m >/dev/null 2>&1 &
look joining 1 1280 light "n4 joined the cluster as a learner"
start 4
look joined 1 1280 light "n4 is now a voter"

eventually raftakka transfer n1
crash 1
look killed-leader 2 1280 light "3 of 4 servers answer"

crash 3
crash 4
look no-quorum 2 1280 dark "1 of 4 servers answer"
look no-quorum-narrow 2 390 dark "This server reaches no quorum"

echo "The pictures are in $pictures."
