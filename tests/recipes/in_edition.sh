#!/bin/sh
# in_edition.sh EDITION ARGUMENT…: runs `runbook test ARGUMENT…` in a scratch project whose runbook.yaml sets the edition.
# The project has a copy of recipes/, so name the test files relative to the top of the checkout.
set -eu
edition=${1:?usage: in_edition.sh EDITION ARGUMENT…}
shift
top=$(cd "$(dirname "$0")/../.." && pwd)
runbook=$(realpath "${RUNBOOK_BINARY:-$top/build/runbook}")

project=$(mktemp -d)
trap 'rm -rf "$project"' EXIT
trap 'exit 130' HUP INT TERM
cd "$project"
mkdir .runbook
cp -RL "$top/recipes" . # require rejects a link that leaves the project
ln -s "$top/examples" "$top/tests" .
printf 'version: 1\nedition: %s\n' "$edition" >runbook.yaml
"$runbook" test "$@"
