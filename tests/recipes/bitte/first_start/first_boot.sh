#!/bin/sh
# Runs inside a new systemd_host.sh, and turns it into an EC2 instance with sshd:
#   sh first_boot.sh NAME ADDRESS PUBLIC_KEY
# Units and SSH sessions inherit this script's AWS_ variables, which replace an instance profile.
set -eu
[ ! -e /etc/os-release ] || { echo 'first_boot.sh must run on an empty machine' >&2; exit 1; }

hostname "$1"
ip address add "$2/16" dev ens5
ip link set ens5 up
ip address add 172.17.0.1/32 dev lo # replaces Docker's bridge
echo 'nameserver 127.0.0.1' >/etc/resolv.conf

mkdir -p /dev/pts /dev/shm /etc/ssh /etc/ssl/certs /nix/var/nix/profiles /run/keys /run/sshd /var/tmp
ln -s /run /var/run
mount -t devpts -o newinstance devpts /dev/pts
ln -s pts/ptmx /dev/ptmx
printf '%s\n' sshd:x:100:65534::/run/sshd:/bin/false nobody:x:65534:65534::/:/bin/false >>/etc/passwd
echo nogroup:x:65534: >>/etc/group

variables=$(env | grep -E '^(AWS|CHECKPOINT|NIX|SOPS)_' | tr '\n' ' ')
# shellcheck disable=SC2086  # one word per variable
systemctl set-environment $variables

printf '%s\n' "$3" >/etc/ssh/authorized_keys
ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/host_key
cat >/etc/ssh/sshd_config <<END
HostKey /etc/ssh/host_key
AuthorizedKeysFile /etc/ssh/authorized_keys
PasswordAuthentication no
SetEnv PATH=$PATH $variables
Subsystem sftp internal-sftp
END
sshd=$RUNBOOK_REAL_CACHE/debian/ssh
systemd-run --unit sshd --setenv "LD_LIBRARY_PATH=$sshd/usr/lib/x86_64-linux-gnu" "$sshd/usr/sbin/sshd" -D -e
