#!/bin/sh
# Fills a directory with the root file system of a small container image for runbook, from this machine's files.
#   sh tests/real/image_root.sh DIRECTORY BUSYBOX [PROGRAM…]
set -eu

root=$1
busybox=$2
shift 2
umask 022

mkdir -p "$root/bin" "$root/usr/bin" "$root/usr/lib" "$root/etc"
for name in $("$busybox" --list); do ln -sf busybox "$root/bin/$name"; done
install "$busybox" "$root/bin"
strip -o "$root/usr/bin/runbook" "${RUNBOOK_BINARY:-$(dirname -- "$0")/../../build/runbook}"
install /bin/bash /usr/bin/env "$@" "$root/usr/bin"
cp /usr/lib/*-linux-gnu/libcurl.so.4 "${RUNBOOK_REAL_CACHE:?}"/debian/postgres/usr/lib/*-linux-gnu/libpq.so.5 "$root/usr/lib"
ldd "$root"/usr/bin/* "$root"/usr/lib/*.so.* 2>/dev/null | sed -n 's|^[^/]*\(/.*\) (0x.*|\1|p' | sort -u |
  xargs cp --dereference --parents -t "$root"
cat >"$root/etc/passwd" <<EOF
runbook:x:65532:65532::/home/runbook:/bin/sh
nobody:x:65534:65534::/nonexistent:/bin/false
EOF
