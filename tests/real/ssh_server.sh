#!/bin/sh
# An SSH server of its own on 127.0.0.1, until it is told to end (server.sh), with what setup.sh has unpacked.
#   sh tests/real/ssh_server.sh FOLDER
# It lets in whoever started it, with FOLDER/key: ssh -F FOLDER/config server COMMAND. What lies in FOLDER/bin comes first
# on the PATH of logins. Started by root, their home is FOLDER/home.
# RUNBOOK_TEST_MAX_STARTUPS replaces the default of MaxStartups.
set -eu
# shellcheck source-path=SCRIPTDIR
. "$(dirname -- "$0")/server.sh"

root=$cache/debian/ssh
LD_LIBRARY_PATH=$(printf '%s:' "$root"/usr/lib/*-linux-gnu "$root"/lib/*-linux-gnu)
export LD_LIBRARY_PATH
port=$(free_ports 1)
mkdir -p bin home
for key in key host_key; do
  [ -f "$key" ] || ssh-keygen -q -t ed25519 -N '' -C "$key" -f "$key"
done
printf '[127.0.0.1]:%s %s\n' "$port" "$(cat host_key.pub)" >known_hosts
cat >config <<EOF
Host server
  HostName 127.0.0.1
  Port $port
  User $(id -un)
  IdentityFile "$folder/key"
  IdentitiesOnly yes
  BatchMode yes
  UserKnownHostsFile "$folder/known_hosts"
  GlobalKnownHostsFile /dev/null
EOF
cat >sshd_config <<EOF
ListenAddress 127.0.0.1
Port $port
HostKey "$folder/host_key"
PidFile none
AuthorizedKeysFile "$folder/key.pub"
PasswordAuthentication no
KbdInteractiveAuthentication no
StrictModes no
UsePAM yes
MaxStartups ${RUNBOOK_TEST_MAX_STARTUPS:-10:30:100}
SetEnv "PATH=$folder/bin:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin"
Subsystem sftp internal-sftp
EOF

if [ "$(id -u)" = 0 ]; then
  # Run by root it wants a user `sshd` and a folder in /run: only it sees them.
  sed "s|^\(root:.*\):[^:]*\(:[^:]*\)$|\1:$folder/home\2|" /etc/passwd >passwd
  grep -q ^sshd: passwd || printf 'sshd:x:65532:65534::/run/sshd:/usr/sbin/nologin\n' >>passwd
  chmod 644 passwd
  # shellcheck disable=SC2016  # for the inner shell
  serve unshare --mount sh -c 'mount --bind passwd /etc/passwd && mount -t tmpfs run /run && mkdir /run/sshd && exec "$@"' - \
    "$root/usr/sbin/sshd" -D -e -f "$folder/sshd_config"
else
  serve "$root/usr/sbin/sshd" -D -e -f "$folder/sshd_config"
fi
ready_when ssh -F config server true
