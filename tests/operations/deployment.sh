#!/usr/bin/env bash
# Runs the settings and command lines of docs/deployment without a container engine or a service manager: each server has its own
# address and host name, an unprivileged user, and a read-only root file system. Needs root.
#
#   tests/operations/deployment.sh
source "$(dirname "$0")/cluster.sh"
if [ -z "${RAFTAKKA_JOURNAL:-}" ]; then
  dotnet publish "$root/src/RaftAkka.Persistence.Server" -c Release -o "$work/journal" -v quiet
  export RAFTAKKA_JOURNAL=$work/journal/raftakka-journal
fi
isolate "$@"
files=$root/docs/deployment

# Changes of /etc and /opt stay in this namespace.
mkdir /run/etc /run/overlay
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/overlay none /etc
mkdir "$work/opt"
cp -r "$(dirname "$RAFTAKKA")" "$work/opt/raftakka"
mount --bind "$work/opt" /opt
mkdir -p /etc/raftakka
service=$(sed -n 's/^ *value: //p' "$files/kubernetes.yaml" | sed 's/$(POD_NAMESPACE)/prod/')
for n in 1 2 3; do echo "10.0.0.$n n$n raftakka-$((n - 1)).$service $service"; done >>/etc/hosts
echo 'multi on' >/etc/host.conf
echo 'hosts: files' >/etc/nsswitch.conf

# The volume is at /var/lib/raftakka in all cases, because this machine may have no /data to mount it on.
move_volume() { sed -i 's#= /data#= /var/lib/raftakka#' "/etc/raftakka/$1"; }
words_after() { sed -n "s/^ *$1//p" "$files/$2" | tr -d '[]",'; }

# contain N VOLUME [VARIABLE=VALUE] COMMAND...
contain() {
  install -d -m 700 -o 1654 "$work/$2/raftakka"
  ip netns exec "n$1" sh -ec 'mount --bind "$0" /var/lib; mount -o remount,bind,ro /; cd /; exec "$@"' "$work/$2" \
    setpriv --reuid 1654 --regid 1654 --clear-groups --no-new-privs env -u HOME -u TMPDIR "${@:3}" >>"$work/$2.log" 2>&1 &
  nodes[$1]=$!
}

inside() { ip netns exec n1 "$RAFTAKKA" "$@"; }

IFS=: read -r source target _ < <(words_after 'x-settings: &settings ' compose.yaml)
cp "$files/$source" "$target"
move_volume node.conf
for n in 1 2 3; do contain "$n" "compose$n" "NODE_ID=n$n" /opt/raftakka/raftakka $(words_after CMD Containerfile); done
ready 1 2 3
eventually inside put --seed n1:4051 greeting hello
for n in 1 2 3; do stop "$n"; done
ok "compose.yaml, with the command of Containerfile"

# pod N ORDINAL
pod() {
  contain "$1" "pod$2" "SERVICE=$service" /opt/raftakka/raftakka \
    $(words_after args: kubernetes.yaml | sed "s/\$(POD_NAME)/raftakka-$2/")
}
admin() { eventually inside "$@" --seed "$service:4051"; }

awk '/^---/ { exit } /\.conf: \|$/ { file = "/etc/raftakka/" substr($1, 1, length($1) - 1) }
  file && /^    / { print >file }' "$files/kubernetes.yaml"
move_volume cluster.conf
for n in 1 2 3; do pod "$n" $((n - 1)); done
ready 1 2 3
stop 3
sed -i 's/^10.0.0.3 /10.0.0.4 /' /etc/hosts
pod 4 2
ready 4
admin transfer raftakka-2
admin put greeting hello
ok "kubernetes.yaml, also after a pod has got a new IP address"

# From here on, the steps of docs/kubernetes.md. The pod comes back with an empty volume before anybody acts.
crash 1
rm -r "$work/pod0"
pod 1 0
eventually grep -q DiskRefused "$work/pod0.log"
admin member remove raftakka-0
sed -i 's/id = raftakka-0,/id = raftakka-0b,/; s/id = raftakka-0 }/id = raftakka-0b, join = on }/' /etc/raftakka/*.conf
stop 1
rm -r "$work/pod0"
pod 1 0
admin member add raftakka-0b "raftakka-0.$service:4051"
ready 1
admin transfer raftakka-0b
stop 2
admin cas greeting hello again   # The quorum needs the new server.
pod 2 1
ready 2
ok "kubernetes.yaml, after a lost volume"

echo "10.0.0.3 raftakka-3.$service $service" >>/etc/hosts
sed -i '/id = raftakka-2,/ { p; s/raftakka-2/raftakka-3/g }' /etc/raftakka/cluster.conf
sed 's/raftakka-2/raftakka-3, join = on/' /etc/raftakka/raftakka-2.conf >/etc/raftakka/raftakka-3.conf
pod 3 3
admin member add raftakka-3 "raftakka-3.$service:4051"
ready 3
admin member remove raftakka-3
for n in 3 1; do stop "$n"; done
admin cas greeting again last   # The first address of the seed is down.
for n in 2 4; do stop "$n"; done
ok "kubernetes.yaml, with one more server and one less"

systemd-analyze verify "$files/raftakka.service"
echo 'raft { cluster-id = demo, id = n1, members = [{ id = n1, address = "n1:4051" }] }' >/etc/raftakka/node.conf
contain 1 service $(words_after ExecStart= raftakka.service)
eventually inside put --seed n1:4051 greeting hello
stop 1
ok "raftakka.service"

# The same with the files that make it a journal.
cp -r "$(dirname "$RAFTAKKA_JOURNAL")" /opt/raftakka-journal
journal() { eventually ip netns exec n1 /opt/raftakka-journal/raftakka-journal "$@" --seed n1:4051; }

cp "$files/$source" "$target"
move_volume node.conf
for n in 1 2 3; do
  contain "$n" "journal$n" "NODE_ID=n$n" CLUSTER_ID=journal \
    "/opt/raftakka-journal/$(words_after entrypoint:. compose-journal.yaml)" $(words_after command: compose-journal.yaml)
done
ready 1 2 3
journal purge
for n in 1 2 3; do stop "$n"; done
ok "compose-journal.yaml"

echo 'raft { id = n1, members = [{ id = n1, address = "n1:4051" }] }' >/etc/raftakka/node.conf
contain 1 journal-service $(words_after ExecStart= raftakka-journal.conf)
journal last-offset
stop 1
ok "raftakka-journal.conf"
