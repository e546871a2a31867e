#!/usr/bin/env bash
# Runs programs that were written for etcd against three RaftAkka servers on loopback.
#
#   tests/campaigns/etcd/run.sh [PART…]     default: all
#
#   clients        etcdctl, python3-etcd3 and curl, with and without TLS; make-mirror from etcd
#   openstack      the tests of etcd3gw, a client of the JSON gateway
#   runbook        backups, alarms, metrics and health; NEWER_ETCDCTL names a second etcdctl to use
#   users          etcdctl with passwords: restarts, a backup, a lost root password, TLS without certificates
#   moving         the commands of docs/operating/etcd-moving.md; NEWER_ETCD names another etcd 3.5 for it
#   differential   the same random requests for etcd and for RaftAkka; REQUESTS of them, default 100000
#   limits         large and slow callers of a server with a heap of 256 MiB, and one connection that tries to fill it
#   kubernetes     kube-apiserver 1.34, with and without its watch cache
#   failover       two kube-apiservers and kube-controller-manager, with 20 kills of the Raft leader
#   kube-move      kube-apiserver on etcd, and then on three servers that were restored from its snapshot
#   patroni        Patroni with PostgreSQL
#   speed          watches, renewals and STM beside etcd, with its Go client; not in the default
#   snapshots      writes snapshots.zip anew, as snapshots.py describes; not in the default
#   quick          clients, the move, 1000 requests of differential, and three steps of limits
#
# It installs what is missing: Debian's packages, and with micromamba Kubernetes from conda-forge (600 MB) into
# KUBERNETES. RAFTAKKA is the executable; by default it is built. KEEP=1 keeps the logs.
set -eu -o pipefail
here=$(cd "$(dirname "$0")" && pwd)
root=$here/../../..
. "$root/tests/release/tools.sh"

# Debian's modules are for Debian's Python.
python() { /usr/bin/python3 -B -u "$here/$1" "${@:2}"; }

differential() {
  debian etcd-server || return
  dotnet run -c Release ${BUILT:+--no-build} --project "$root/tests/campaigns/RaftAkka.Etcd.Differential" -- --requests "$1" --seed 1
}

run() {
  case $1 in
    clients) debian etcd-client etcd-server python3-etcd3 curl && python clients.py ;;
    openstack) debian python3-etcd3gw python3-oslotest && python openstack.py ;;
    runbook) debian etcd-client etcd-server && python runbook.py ;;
    users) debian etcd-client openssl && python users.py ;;
    moving) debian etcd-client etcd-server && newer_etcd && python moving.py ;;
    differential) differential "${REQUESTS:-100000}" ;;
    limits) debian python3-etcd3 && python limits.py && python one_connection.py ;;
    kubernetes) kubernetes && python kube_checks.py ;;
    failover) kubernetes && python kube_failover.py ;;
    kube-move) debian etcd-client etcd-server && kubernetes && python kube_move.py ;;
    patroni) debian patroni python3-etcd python3-psycopg2 postgresql && python patroni_checks.py ;;
    speed) debian etcd-server golang-go golang-etcd-server-dev && python speed.py ;;
    snapshots) debian etcd-client etcd-server && python snapshots.py ;;
    quick) run clients && python moving.py --one-way && differential 1000 &&
      python limits.py many_observers_of_a_large_value small_answers_that_nobody_reads &&
      python one_connection.py resets_behind_a_closed_window ;;
    *) echo "Unknown part '$1'. The parts are listed in $0." >&2; exit 2 ;;
  esac
}

if [ -z "${RAFTAKKA:-}" ]; then
  [ -n "${BUILT:-}" ] || dotnet build "$root/src/RaftAkka.Tool" -c Release --nologo -v q
  export RAFTAKKA=$root/src/RaftAkka.Tool/bin/Release/net11.0/raftakka
fi

[ $# != 0 ] || set -- clients openstack runbook users moving differential limits kubernetes failover kube-move patroni
status=0
for part in "$@"; do
  echo "== $part"
  run "$part" || { echo "== $part FAILED"; status=1; }
done
exit $status
