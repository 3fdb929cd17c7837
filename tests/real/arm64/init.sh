#!/bin/sh
# The first process of the arm64 guest. It sets up the machine, and then runs the commands that arrive on the console.
set -eu

export PATH=/bin:/usr/bin:/applets LANG=C.UTF-8
busybox mkdir -p /applets /dev /proc /sys /tmp
/bin/busybox --install -s /applets
mount -t devtmpfs dev /dev
mount -t proc proc /proc
mount -t sysfs sys /sys
ln -s /proc/self/fd /dev/fd
echo 'root:x:0:0::/:/bin/sh' >/etc/passwd
hostname arm64
depmod
modprobe -a virtio_mmio virtio_blk virtio_net
ip link set lo up
ip link set eth0 up
ip address add 10.0.2.15/24 dev eth0
stty -echo -onlcr
echo 'guest is ready'
while read -r command; do
  status=0
  sh -ec "$command" </dev/null >/output 2>&1 || status=$?
  cat /output
  echo "guest exit code: $status"
done
