#!/usr/bin/env bash
# Runs a command in a network that has only loopback, so that no mistake can reach a real service.
# Needs Linux, iproute2, and root or unprivileged user namespaces.
#
#   tests/release/isolated.sh COMMAND...

# A user who may make a network keeps those rights, with which tests also mount small disks.
as_root=--map-root-user
! unshare --net true 2>/dev/null || as_root=
PATH=$PATH:/usr/sbin:/sbin exec unshare $as_root --net sh -c 'ip link set lo up && exec "$@"' isolated "$@"
