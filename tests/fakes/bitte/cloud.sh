#!/bin/sh
# Makes the folder that stands for an AWS account, with the programs of a bitte repository's dev shell in bin/:
#   sh tests/fakes/bitte/cloud.sh FOLDER [TERRAFORM]
# TERRAFORM is a program, or terraform 0.12. The real tools that tests/real/setup.sh has installed are linked there.
set -eu
here=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
terraform=$(realpath "${2:-$cache/bin/terraform-0.12}")

sh "$here/provider.sh"

mkdir -p "$1/bin" "$1/real" "$1/plugins" "$1/things"
cd "$1"
# Public addresses are 127.N.…: the last two numbers are those of the private ones.
[ -e network ] || printf '127.%s\n' "$(shuf -n 1 -i 1-254)" >network

cp "$here/programs"/* bin
for tool in aws cfssl cfssljson consul cue nomad sops vault; do
  [ ! -x "$cache/bin/$tool" ] || ln -sf "$cache/bin/$tool" bin
done
ln -sf "$cache/bin/nix" real/nix
ln -sf "$terraform" real/terraform
for program in nix-env nix-store; do
  sed "s|/bin/nix'|/bin/$program'|" "$cache/bin/nix" >"bin/$program"
  chmod +x "bin/$program"
done

# terraform 0.12 looks for providers in that folder itself, later ones below the name of where they come from.
place() {
  ln -sf "$2" "plugins/terraform-provider-$1_v$3"
  for registry in registry.terraform.io registry.opentofu.org; do
    folder=plugins/$registry/hashicorp/$1/$3/linux_$(go env GOARCH)
    mkdir -p "$folder"
    ln -sf "$2" "$folder/terraform-provider-$1_v$3"
  done
}
place aws "$cache/go/terraform-provider-aws/provider" 2.70.0
place local "$cache/bin/terraform-provider-local" 1.4.0
