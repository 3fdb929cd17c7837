#!/bin/sh
# Builds the program, and an image of it as `docker save` writes one, without docker. CC is the compiler.
set -eu
CGO_ENABLED=1 GOARCH=$ARCHITECTURE GOFLAGS=-buildvcs=false go build -trimpath -o "$FILES/teranode.run" -ldflags \
  "-s -w -X main.version=$GIT_VERSION -X main.commit=$GIT_COMMIT -linkmode external -extldflags -static" .
cp settings.conf "$FILES"
ln -s teranode.run "$FILES/teranode-cli"

image=$(mktemp -d)
trap 'rm -r "$image"' EXIT
pack() { tar --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner --mode=a+rX,go-w "$@"; }
pack --transform 's,^\.,app,' -C "$FILES" -cf "$image/layer.tar" .
cat >"$image/config.json" <<END
{"architecture":"$ARCHITECTURE","os":"linux","config":{"WorkingDir":"/app","Entrypoint":["./teranode.run"]},
"rootfs":{"type":"layers","diff_ids":["sha256:$(sha256sum "$image/layer.tar" | cut -d ' ' -f 1)"]}}
END
printf '[{"Config":"config.json","Layers":["layer.tar"]}]' >"$image/manifest.json"
pack -C "$image" -cf "$IMAGE" config.json layer.tar manifest.json
