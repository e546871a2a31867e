#!/usr/bin/env bash
# Runs a command in a network that has only loopback, so that no mistake can reach a real service.
# Needs Linux, iproute2, and root or unprivileged user namespaces.
#
#   tests/isolated.sh COMMAND...
PATH=$PATH:/usr/sbin:/sbin exec unshare --map-root-user --net sh -c 'ip link set lo up && exec "$@"' isolated "$@"
