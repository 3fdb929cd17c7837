#!/bin/sh
# A machine of machines.mjs, until it is killed:  sh tests/fakes/bitte/machine.sh FOLDER ADDRESS NAME
# It is this machine with a file system, processes and a name of its own; what it writes is kept in memory. Root logs in by
# ssh at port 22 of ADDRESS, with the key FOLDER/authorized_keys. What lies in FOLDER/bin comes first on its PATH.
set -eu
top=$(CDPATH='' cd -- "$(dirname -- "$0")/../../.." && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
if [ "${4:-}" != inside ]; then
  exec setpriv --pdeathsig KILL unshare --mount --uts --pid --fork --mount-proc --kill-child sh "$0" "$1" "$2" "$3" inside
fi

folder=$1
root=$folder/root
hostname "$3"
mkdir -p "$folder/written" "$root"
mount -t tmpfs written "$folder/written"
mkdir "$folder/written/files" "$folder/written/work"
mount -t overlay overlay -o "lowerdir=/,upperdir=$folder/written/files,workdir=$folder/written/work" "$root"
for place in /root /run; do mount -t tmpfs own "$root$place"; done
for place in /proc /dev /sys "$top" "$cache" "$folder"; do
  mkdir -p "$root$place"
  mount --bind "$place" "$root$place"
done
# Its store is empty, and where that of this machine is.
mkdir -p "$root$NIX_FOLDER" "$root/nix/var/nix/profiles" "$root/run/sshd"
mount -t tmpfs nix "$root$NIX_FOLDER"
printf '%s\n' "$3" >"$root/etc/hostname"
grep -q ^sshd: "$root/etc/passwd" || printf 'sshd:x:65532:65534::/run/sshd:/usr/sbin/nologin\n' >>"$root/etc/passwd"

[ -e "$folder/host_key" ] || ssh-keygen -q -t ed25519 -N '' -f "$folder/host_key"
# What it is told by the environment of machines.mjs stands for the roles that a machine has.
variables=$(env | grep -E '^(AWS|CONSUL|NIX|NOMAD|RUNBOOK|SOPS|VAULT)_' | sed 's/.*/"&"/' | tr '\n' ' ')
cat >"$folder/sshd_config" <<EOF
ListenAddress $2
Port 22
HostKey $folder/host_key
PidFile none
AuthorizedKeysFile $folder/authorized_keys
PasswordAuthentication no
KbdInteractiveAuthentication no
StrictModes no
UsePAM yes
SetEnv "PATH=$folder/bin:$cache/bin:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin" $variables
Subsystem sftp internal-sftp
EOF
sshd=$cache/debian/ssh
LD_LIBRARY_PATH=$(printf '%s:' "$sshd"/usr/lib/*-linux-gnu "$sshd"/lib/*-linux-gnu)
export LD_LIBRARY_PATH
exec chroot "$root" "$sshd/usr/sbin/sshd" -D -e -f "$folder/sshd_config"
