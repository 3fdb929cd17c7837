#!/bin/sh
# Makes the image postgres:17 on the Docker daemon that DOCKER_HOST names (tests/real/docker_daemon.sh), from the
# PostgreSQL of this machine, with postgres.sh in place of the official image's entry point.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
from=$(find /usr/lib/postgresql -mindepth 1 -maxdepth 1 | sort | tail -n 1)
shared=/usr/share/postgresql/${from##*/}
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
root=$folder/root

mkdir -p "$root/bin" "$root/etc" "$root/tmp" "$root$from/lib" "$root${shared%/*}"
busybox=$cache/debian/docker/bin/busybox
for name in $("$busybox" --list); do ln -s busybox "$root/bin/$name"; done
install "$busybox" "$root/bin/" # the list has it, too
printf 'root:x:0:0::/:/bin/sh\npostgres:x:999:999::/:/bin/sh\n' >"$root/etc/passwd"
cp -r "$from/bin" "$root$from/"
find "$from/lib" -maxdepth 1 -name '*.so' ! -name 'llvmjit*' -exec cp {} "$root$from/lib/" \;
cp -r "$shared" "$root$shared"
find "$from/bin" -type f -exec ldd {} + | grep -o '/[^ ]*' | grep -v ':$' | sort -u | while read -r library; do
  install -D "$library" "$root$library"
done
install "$here/postgres.sh" "$root/bin/docker-entrypoint.sh"

cat >"$folder/Dockerfile" <<END
FROM scratch
ADD root /
ENV PATH=$from/bin:/bin PGDATA=/var/lib/postgresql/data
VOLUME /var/lib/postgresql/data
STOPSIGNAL SIGINT
ENTRYPOINT ["docker-entrypoint.sh"]
END
"$cache/bin/docker" build --quiet --tag postgres:17 "$folder"
