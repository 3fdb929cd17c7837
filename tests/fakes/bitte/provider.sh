#!/bin/sh
# Builds the provider that plays AWS, once; its libraries come from the internet:  sh tests/fakes/bitte/provider.sh
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)/provider
there=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}/go/terraform-provider-aws
if cat "$here"/* | cmp -s - "$there/complete"; then exit; fi
rm -rf "$there"
mkdir -p "$there"
cp "$here"/* "$there"
(cd "$there" && CGO_ENABLED=0 go build -mod=mod -ldflags '-s -w' -o provider .) >&2
cat "$here"/* >"$there/complete"
