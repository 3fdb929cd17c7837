#!/bin/sh
# Boots the installed systemd on an empty root, until it is told to end (server.sh). Needs root and a cgroup2 hierarchy.
#   sh tests/real/systemd_host.sh FOLDER
#   nsenter --all --target "$(cat FOLDER/pid)" systemctl status
# It has its own namespaces and no network. Of this machine's files it sees only FOLDER and, read-only, /usr and
# the space-separated directories in SHARED_FOLDERS.
# Only journald runs. `systemctl start user-manager` starts the service manager of the user "deploy".
set -eu
script=$(realpath "$0")

mount_file_systems() {
  mkdir -p usr etc/systemd/system proc sys dev run tmp var/lib/systemd/linger home/deploy old ".$folder"
  chmod 1777 tmp
  chown 1000:1000 home/deploy
  for name in bin sbin lib lib64; do ln -s "usr/$name" "$name"; done
  mount --bind -o ro /usr usr
  mount --bind "$folder" ".$folder"
  mount -t proc proc proc
  mount --bind -o ro proc/sys proc/sys
  mount -t sysfs -o ro sysfs sys
  mount -t cgroup2 cgroup2 sys/fs/cgroup
  mount -t tmpfs -o mode=755 run run
  mount -t tmpfs -o mode=755 dev dev
  cp -a /dev/null /dev/zero /dev/random /dev/urandom dev
  ln -s /proc/self/fd dev/fd
  for shared in ${SHARED_FOLDERS:-}; do mount --mkdir --rbind -o ro "$shared" ".$shared"; done
}

write_configuration() {
  printf '%s\n' root:x:0:0::/:/bin/sh deploy:x:1000:1000::/home/deploy:/bin/sh >etc/passwd
  printf '%s\n' root:x:0: deploy:x:1000: >etc/group
  tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
  printf '%s\n' '[Journal]' ReadKMsg=no Audit= >etc/systemd/journald.conf
  mkdir -p run/systemd/system
  for name in sysinit basic sockets shutdown; do write_unit "$name.target"; done
  write_unit multi-user.target Wants=systemd-journald.service After=systemd-journald.service
  write_unit systemd-journald.socket '[Socket]' ListenStream=/run/systemd/journal/stdout \
    ListenDatagram=/run/systemd/journal/socket PassCredentials=yes
  write_unit systemd-journald.service Requires=systemd-journald.socket '[Service]' Type=notify StandardOutput=null \
    ExecStart=/usr/lib/systemd/systemd-journald
  write_unit user-manager.service '[Service]' Type=notify User=deploy Delegate=yes RuntimeDirectory=user/1000 \
    Environment=XDG_RUNTIME_DIR=/run/user/1000 'ExecStart=/usr/lib/systemd/systemd --user'
}

# write_unit NAME LINE…
write_unit() {
  file=run/systemd/system/$1
  shift
  printf '%s\n' '[Unit]' DefaultDependencies=no "$@" >"$file"
}

if [ "${1:-}" = --inside ] && [ $$ = 1 ]; then
  folder=$PWD
  umask 022
  mount --mkdir -t tmpfs -o mode=755 root root
  cd root
  mount_file_systems
  write_configuration
  pivot_root . old
  umount --lazy /old
  # The unit path omits /usr, so that no vendor unit starts.
  exec setpriv --bounding-set -sys_module,-sys_time,-sys_boot,-audit_control,-audit_read,-audit_write \
    env -i container=other SYSTEMD_UNIT_PATH=/etc/systemd/system:/run/systemd/system \
    /usr/lib/systemd/systemd --unit=multi-user.target
fi

# shellcheck source-path=SCRIPTDIR
. "$(dirname -- "$script")/server.sh"

hierarchy=$(findmnt --types cgroup2 --first-only --noheadings --output TARGET) ||
  { echo 'systemd needs a cgroup2 hierarchy' >&2; exit 1; }
cgroup=$hierarchy$(sed -n 's/^0:://p' /proc/self/cgroup)/runbook-systemd-$$
mkdir -m 755 "$cgroup"

first_process() { tr -d ' ' <"/proc/$server/task/$server/children"; }
has_booted() {
  first_process >pid
  [ "$(cat "/proc/$(cat pid)/comm")" = systemd ] && nsenter --all --target "$(cat pid)" systemctl is-active multi-user.target
}

signal=KILL
stop() {
  kill -9 "$(first_process)"
  wait "$server"
  find "$cgroup" -depth -type d -exec rmdir {} +
}

# shellcheck disable=SC2016  # for the inner shell
serve sh -c 'echo $$ >"$0/cgroup.procs" && exec "$@"' "$cgroup" \
  unshare --cgroup --mount --net --uts --ipc --pid --fork --kill-child sh "$script" --inside
ready_when has_booted
