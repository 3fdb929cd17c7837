#!/bin/sh
# A host for tests/recipes/coophive, until it is killed:  sh tests/fakes/coophive/production_host.sh FOLDER
# It is this machine with a file system and processes of its own: what it writes is kept in memory. Root logs in by
# ssh -F FOLDER/config server. Units are verified by the real systemd-analyze, and run by the systemctl of
# tests/modules/systemd. nginx is installed. Needs root, and what `tests/real/setup.sh hosts` installs.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
top=$(CDPATH='' cd -- "$here/../../.." && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
if [ "${2:-}" != inside ]; then
  exec unshare --mount --pid --fork --mount-proc --kill-child sh "$0" "$1" inside
fi

mkdir -p "$1/written" "$1/root" "$1/bin"
folder=$(CDPATH='' cd -- "$1" && pwd)
root=$folder/root
cp "$top"/tests/modules/systemd/stand_in/* "$folder/bin"
cat >"$folder/bin/docker" <<'END'
#!/bin/sh
[ "$1" = info ] || { echo "this docker does not know: $*" >&2; exit 97; }
END
chmod +x "$folder/bin/docker"
mount -t tmpfs written "$folder/written"
mkdir "$folder/written/files" "$folder/written/work"
mount -t overlay overlay -o "lowerdir=/,upperdir=$folder/written/files,workdir=$folder/written/work" "$root"
for place in /proc /dev /sys "$top" "$cache" "$folder"; do
  mkdir -p "$root$place"
  mount --bind "$place" "$root$place"
done
cat /etc/hosts >"$root/etc/hosts"
cat /etc/ssl/certs/ca-certificates.crt >"$root/etc/ssl/certs/ca-certificates.crt"
# Hides the sites of an nginx that is installed on this machine: Debian's default site would take port 80.
mkdir -p "$root/etc/nginx"
mount -t tmpfs nginx "$root/etc/nginx"
tar -C "$cache/debian/nginx" -c . | tar -C "$root" -x --keep-directory-symlink
cp "$root/lib/systemd/system/nginx.service" "$root/etc/systemd/system/" # where that systemctl looks
exec chroot "$root" sh "$top/tests/real/ssh_server.sh" "$folder"
