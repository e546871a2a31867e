#!/usr/bin/env bash
# Runs the settings and command lines of docs/deployment without a container engine or a service manager: each server has its own
# address and host name, an unprivileged user, and a read-only root file system. Needs root.
#
#   tests/operations/deployment.sh
source "$(dirname "$0")/cluster.sh"
isolate "$@"
files=$root/docs/deployment

# Changes of /etc and /opt stay in this namespace.
mkdir /run/etc /run/overlay
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/overlay none /etc
mkdir "$work/opt"
cp -r "$(dirname "$RAFTAKKA")" "$work/opt/raftakka"
mount --bind "$work/opt" /opt
mkdir -p /etc/raftakka
for n in 1 2 3; do echo "10.0.0.$n n$n raftakka-$((n - 1)).raftakka"; done >>/etc/hosts

# The volume is at /var/lib/raftakka in all cases, because this machine may have no /data to mount it on.
settings_of() { sed -n '/^ *raft {/,/^ *}$/p' "$files/$1" | sed 's/\$\$/$/; s#= /data#= /var/lib/raftakka#' >/etc/raftakka/node.conf; }
words_after() { sed -n "s/^ *$1//p" "$files/$2" | tr -d '[]",'; }

# contain N VOLUME [VARIABLE=VALUE] COMMAND...
contain() {
  install -d -m 700 -o 1654 "$work/$2/raftakka"
  ip netns exec "n$1" sh -ec 'mount --bind "$0" /var/lib; mount -o remount,bind,ro /; cd /; exec "$@"' "$work/$2" \
    setpriv --reuid 1654 --regid 1654 --clear-groups --no-new-privs env -u HOME -u TMPDIR "${@:3}" >>"$work/$2.log" 2>&1 &
  nodes[$1]=$!
}

inside() { ip netns exec n1 "$RAFTAKKA" "$@"; }

settings_of compose.yaml
for n in 1 2 3; do contain "$n" "compose$n" "NODE_ID=n$n" /opt/raftakka/raftakka $(words_after CMD Containerfile); done
ready 1 2 3
eventually inside put --seed n1:4051 greeting hello
for n in 1 2 3; do stop "$n"; done
ok "compose.yaml, with the command of Containerfile"

pod() { contain "$1" "pod$2" "POD_NAME=raftakka-$2" /opt/raftakka/raftakka $(words_after args: kubernetes.yaml); }
settings_of kubernetes.yaml
for n in 1 2 3; do pod "$n" $((n - 1)); done
ready 1 2 3
stop 3
sed -i 's/^10.0.0.3 /10.0.0.4 /' /etc/hosts
pod 4 2
ready 4
eventually inside transfer --seed raftakka-0.raftakka:4051 raftakka-2
eventually inside put --seed raftakka-0.raftakka:4051 greeting hello
for n in 1 2 4; do stop "$n"; done
ok "kubernetes.yaml, also after a pod has got a new IP address"

systemd-analyze verify "$files/raftakka.service"
echo 'raft { cluster-id = demo, id = n1, members = [{ id = n1, address = "n1:4051" }] }' >/etc/raftakka/node.conf
contain 1 service $(words_after ExecStart= raftakka.service)
eventually inside put --seed n1:4051 greeting hello
stop 1
ok "raftakka.service"
