#!/bin/sh
# Makes an image of the stand-in on the Docker daemon that DOCKER_HOST names (tests/real/docker_daemon.sh), from nothing:
#   sh tests/fakes/teranode/image.sh ghcr.io/bsv-blockchain/teranode:v0.14.4 [KEY=VALUE …]     as install.sh
#   sh tests/fakes/teranode/image.sh redpandadata/redpanda:v25.2.1
#   sh tests/fakes/teranode/image.sh ghcr.io/bsv-blockchain/aerospike-server:8.1.2.0-1
# The images also contain busybox and bash.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
tag=$1
shift
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT

mkdir -p "$root/bin" "$root/etc" "$root/tmp"
busybox=$cache/debian/docker/bin/busybox
for name in $("$busybox" --list); do ln -s busybox "$root/bin/$name"; done
install "$busybox" "$root/bin/"
rm "$root/bin/sh"  # that of busybox never looks for another wget
cp -L /bin/sh "$root/bin/sh"
sh "$here/install.sh" "$root/app" "$@"
cp -L /bin/bash "$root/bin/bash"
ldd "$root/app/teranode.run" "$root/bin/sh" "$root/bin/bash" | grep -o '=> /[^ ]*\|^\s/[^ ]*' | grep -o '/.*' | sort -u | while read -r library; do
  mkdir -p "$root${library%/*}"
  cp -L "$library" "$root$library"
done

import() { tar -C "$root" -c . | "$cache/bin/docker" import -c 'ENV PATH=/app:/bin' "$@" - "$tag"; }

# server PROGRAM [CLIENT]: as the real images, it takes the options of the program as well as another command.
server() {
  mv "$root/app/teranode.run" "$root/bin/$1"
  [ $# = 1 ] || ln "$root/bin/$1" "$root/bin/$2"
  rm -r "$root/app"
  cat >"$root/entrypoint.sh" <<END
#!/bin/sh
case \${1:--} in -*) set -- $1 "\$@" ;; esac
exec "\$@"
END
  chmod +x "$root/entrypoint.sh"
  import -c 'ENTRYPOINT ["/entrypoint.sh"]'
}

case $tag in
  *redpanda*) server redpanda rpk ;;
  *aerospike*) server asd ;;  # newer images have no asinfo
  *)
    ln -f "$root/app/teranode.run" "$root/bin/wget"  # busybox has not all options that health checks use
    import -c 'WORKDIR /app' -c 'ENTRYPOINT ["./teranode.run"]'
    ;;
esac
