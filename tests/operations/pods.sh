#!/usr/bin/env bash
# Runs docs/deployment/kubernetes.yaml with real pods. Their one node is a virtual machine with kubelet and containerd, which QEMU
# emulates with one processor. Needs root and an idle machine. docs/operating/platforms.md says how far it has got.
#
#   tests/operations/pods.sh
#
# It needs Debian's qemu-system-x86 and e2fsprogs, what control-plane.sh names, conda-forge's coredns in the same folder, and
# the guest's files in the folder GUEST:
#   mmdebstrap --variant=essential --include=systemd,systemd-sysv,udev,dbus,kmod,iproute2,iptables,procps,busybox-static \
#     --include=linux-image-cloud-amd64,tiny-initramfs,containerd,runc,containernetworking-plugins,libssl3,libstdc++6,zlib1g \
#     bookworm ~/.cache/raftakka/guest
# RAFTAKKA names the native executable. By default it is built.
source "$(dirname "$0")/control-plane.sh"
GUEST=${GUEST:-${XDG_CACHE_HOME:-$HOME/.cache}/raftakka/guest}
if [ -z "${RAFTAKKA:-}" ]; then
  dotnet publish "$root/src/RaftAkka.Tool" -c Release -p:Native=true -o "$work/native" -v quiet
  RAFTAKKA=$work/native/raftakka
fi
isolate "$@"
patience=900
disk=$work/disk

prepare_disk() {
  mkdir "$disk" /run/changes /run/overlay
  mount -t overlay -o "lowerdir=$GUEST,upperdir=/run/changes,workdir=/run/overlay" none "$disk"
  install "$root/tests/operations/guest/boot.sh" "$disk"
  echo node >"$disk/etc/hostname"
  : >"$disk/etc/resolv.conf"
  printf '[Service]\nExecStart=/boot.sh\n' >"$disk/etc/systemd/system/boot.service"
  ln -s ../boot.service "$disk/etc/systemd/system/multi-user.target.wants"
  rm "$disk/etc/systemd/system/multi-user.target.wants/containerd.service"
  ln -s /dev/null "$disk/etc/systemd/system/serial-getty@ttyS0.service"
}

boot() {
  mkfs.ext4 -q -d "$disk" "$work/disk.img" 4G >/dev/null
  ip tuntap add guest mode tap
  ip link set guest up master switch
  daemon qemu-system-x86_64 -accel tcg,tb-size=1024 -cpu Nehalem -m 7G -smp 1 -display none -no-reboot \
    -serial "file:$work/console.log" -kernel "$GUEST"/boot/vmlinuz-* \
    -append 'root=/dev/nvme0n1 rootwait rw console=ttyS0 quiet mitigations=off net.ifnames=0' \
    -drive "file=$work/disk.img,format=raw,if=none,id=disk,cache=unsafe" -device nvme,drive=disk,serial=1 \
    -netdev tap,id=net,ifname=guest,script=no,downscript=no -device virtio-net-pci,netdev=net
  eventually grep -E '^(DONE|FAILED)' "$work/console.log"
  grep -q ^DONE "$work/console.log" || fail "the guest's script"
}

# image NAME CONFIGURATION: packs the folder of that name.
image() {
  local folder=$work/$1.image sum
  mkdir "$folder"
  tar -C "$work/$1" -cf "$folder/layer.tar" .
  read -r sum _ < <(sha256sum "$folder/layer.tar")
  echo '{ "architecture": "amd64", "os": "linux", "config": '"$2"',
    "rootfs": { "type": "layers", "diff_ids": ["sha256:'"$sum"'"] } }' >"$folder/config.json"
  echo '[{ "Config": "config.json", "RepoTags": ["'"$1"':local"], "Layers": ["layer.tar"] }]' >"$folder/manifest.json"
  tar -C "$folder" -cf "$disk/$1.tar" .
}

# The image has the paths, user and entry point of the Containerfile, but needs no registry for a base image.
prepare_node() {
  local from=$root/tests/operations/guest layer=$work/raftakka
  install -D "$GUEST/bin/busybox" "$work/pause/busybox"
  image pause '{ "Entrypoint": ["/busybox", "sleep", "inf"] }'
  install -D "$RAFTAKKA" "$layer/opt/raftakka/raftakka"
  install -D -t "$layer/lib64" "$GUEST/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2"
  install -D -t "$layer/lib/x86_64-linux-gnu" "$GUEST"/lib/x86_64-linux-gnu/lib{c.so.6,m.so.6,z.so.1,ssl.so.3,crypto.so.3}
  install -d -m 1777 "$layer/tmp"
  image raftakka '{ "User": "1654", "Env": ["PATH=/opt/raftakka"], "Entrypoint": ["raftakka"] }'

  cp "$KUBERNETES/bin/kubelet" "$disk/usr/local/bin"
  cp "$from/kubelet.yaml" "$KUBECONFIG" "$disk"
  install -D "$from/containerd.toml" "$disk/etc/containerd/config.toml"
  install -D "$from/network.json" "$disk/etc/cni/net.d/pods.conf"
  mkdir -p "$disk"/volumes/{0..3}
}

add_volume() {
  kubectl apply -f - >/dev/null <<END
apiVersion: v1
kind: PersistentVolume
metadata: { name: volume-$1 }
spec:
  capacity: { storage: 10Gi }
  accessModes: [ReadWriteOnce]
  local: { path: /volumes/$1 }
  nodeAffinity:
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }] }] }
END
}

start_cluster() {
  start_api_server --kubelet-preferred-address-types InternalIP
  start_controllers --node-monitor-grace-period 10m
  daemon kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0
  printf 'cluster.local {\n kubernetes {\n  kubeconfig %s tests\n }\n}\n' "$KUBECONFIG" >"$work/Corefile"
  daemon coredns -conf "$work/Corefile"
  prepare_disk
  prepare_node
  boot
  ip route add 198.51.100.0/24 via 10.0.0.50
  for n in 0 1 2 3; do add_volume "$n"; done
}

# There is one node, no registry, and little processor time.
adapted_manifest() {
  sed 's/^/    /' "$root/tests/operations/guest/slow.conf" >"$work/slow.conf"
  sed -e '/^      affinity:/,/^                  app: raftakka/d' -e 's/image: raftakka$/&:local/' \
    -e 's/timeoutSeconds: 3$/timeoutSeconds: 30/' -e 's/requests: { memory/requests: { cpu: 300m, memory/' \
    -e "/node.conf: |/r $work/slow.conf" "$files/kubernetes.yaml"
}

# Asking the API server twice a second would take the processor from the guest.
await() { eventually kubectl wait --timeout 60s "$@"; }
await_ready() { await --for condition=Ready pod/raftakka-{0,1,2}; }
inside() { eventually kubectl exec "raftakka-$1" -- raftakka "${@:2}"; }

start_cluster
adapted_manifest | kubectl apply -f - >/dev/null
await --for jsonpath=.status.phase=Running pod/raftakka-{0,1,2}
inside 0 init
await_ready
inside 0 put greeting hello
ok "three pods run, are founded, and take a write"

kubectl rollout restart statefulset/raftakka >/dev/null
kubectl rollout status statefulset/raftakka --timeout "${patience}s" >/dev/null || fail "the rollout"
inside 1 get greeting
grep -qx hello "$work/last-command.log" || fail "the value after the rollout"
ok "a rollout replaces all pods, and keeps the data"

kubectl delete pvc/data-raftakka-0 pod/raftakka-0 >/dev/null
await_ready
inside 1 transfer raftakka-0.gen2
ok "a pod with a lost volume replaces its former self, and can lead"

kubectl delete pods --all >/dev/null
await_ready
inside 2 get greeting
grep -qx hello "$work/last-command.log" || fail "the value after the restart"
ok "all pods restart at once, and keep the data"
