#!/bin/bash
# Runs in the guest of pods.sh, and reports on its console.
exec >/dev/ttyS0 2>&1
set -eu
trap 'echo "FAILED  line $LINENO"' ERR

until ip link set eth0 up; do sleep 2; done
ip address add 10.0.0.50/24 dev eth0
sysctl --quiet --write net.ipv4.ip_forward=1
systemctl start containerd
for image in /*.tar; do ctr --namespace k8s.io images import "$image"; done

# Emulated, the kubelet and containerd would take most of the processor from the pods.
systemctl set-property --runtime system.slice CPUWeight=10
systemd-run --property StandardError=file:/dev/ttyS0 \
  kubelet --config /kubelet.yaml --kubeconfig /kubeconfig --node-ip 10.0.0.50 --housekeeping-interval 2m
echo DONE
