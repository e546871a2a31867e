#!/usr/bin/env bash
# Runs three servers of RaftAkka, and three of etcd, on slow links and slow disks. Prints a Markdown table of
# elections, failed writes and the longest pause. Needs root, python3, and etcd (Debian: etcd-server).
#
#   tests/campaigns/operations/grid.sh                                   all cells
#   tests/campaigns/operations/grid.sh healthy sync-300-kill             some cells
#   tests/campaigns/operations/grid.sh --rate 5 --value 800000 --kill    a cell of your own
#   tests/campaigns/operations/grid.sh --help                            the cells, the options, and what counts as worse
source "$(dirname "$0")/cluster.sh"
case " $* " in *" --help "* | *" -h "*) ;; *) isolate "$@" ;; esac
python3 -B "$root/tests/campaigns/operations/grid/table.py" "$@"
