#!/bin/sh
# Makes FOLDER what /app is in the image of Teranode, with the stand-in's programs:
#   sh tests/fakes/teranode/install.sh FOLDER [KEY=VALUE …]
# The values stay with the program wherever it is copied: `standin_version=v0.14.4`, or a fault (README.md).
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
folder=$1
shift
mkdir -p "$folder"
cp "${TERANODE_PROGRAM:-$here/../../../build/tests/fakes/teranode/teranode.run}" "$folder/teranode.run"
cp "$here/settings.conf" "$folder/"
cp -P "$here/wait.sh" "$folder/"
: >>"$folder/settings_local.conf"
for value; do printf '\n%s\n' "$value" >>"$folder/teranode.run"; done
ln -f "$folder/teranode.run" "$folder/teranode-cli"
