#!/bin/sh
# Creates the home directory of the default tests: sh make_home.sh DIRECTORY
# DIRECTORY/bin is their PATH. It links to the system's programs, except for the tools that the tests must mock.
set -eu

mkdir -p "$1/bin"
cd "$1/bin"
find . -xtype l -delete

mocked='anvil|aws|bitte|cast|consul|cue|devspace|docker.*|forge|geth|gh|go|helm|kubectl|minikube|nix.*|nomad|podman'
mocked="$mocked|runbook|scp|sops|ssh|sudo|terraform|tofu|vault|yarn"
for directory in /sbin /bin /usr/sbin /usr/bin; do
  find "$directory" -mindepth 1 -maxdepth 1 -regextype posix-extended ! -regex ".*/($mocked)" -exec ln -sf -t . {} +
done

# These are often installed elsewhere. The shim of a version manager would not work with another HOME.
for name in cmake ctest luajit npm npx; do
  if path=$(command -v "$name"); then ln -sf "$(realpath "$path")" "$name"; fi
done
if command -v node >/dev/null; then ln -sf "$(node -p process.execPath)" node; fi

# The checkout may belong to another user.
printf '[safe]\n\tdirectory = *\n' >../.gitconfig
