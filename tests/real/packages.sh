#!/bin/sh
# Tests the packages with the commands of docs/getting-started.md: installs the program, fails and resumes the first recipe,
# checks all installed recipes, provisions a cluster, and runs the demos. The .deb and the tarball are each tested in a
# minimal Debian 12; the git variant builds with this machine's tools. Needs root.
#   sh tests/real/packages.sh [deb|tarball|glibc|git|container]…
set -eu

if [ -z "${RUNBOOK_WORK:-}" ]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT  # nothing is mounted in it here
  trap 'exit 143' INT TERM HUP
  RUNBOOK_WORK=$work unshare --mount --propagation private sh "$0" "$@"
  exit
fi
work=$RUNBOOK_WORK
top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
page=$top/docs/getting-started.md
packages=$work/packages
projects=$work/projects  # every root has it, at the same place
sh "$top/engine/packages/build.sh" >&2
tag=v$("$top/build/gcc/runbook" version 2>/dev/null | cut -d ' ' -f 2)
mkdir "$projects"
[ $# -gt 0 ] || set -- deb tarball glibc git container

note() { printf '== %s\n' "$*"; }
fail() {
  printf '!! %s\n' "$*" >&2
  exit 1
}

release() { sh "$top/engine/packages/release.sh" "$@"; }

# snippet LANGUAGE: the first code block of the page.
snippet() { awk -v begin="\`\`\`$1" '$0 == begin { inside = 1; next } /^```$/ && inside { exit } inside' "$page"; }
# install_line PROGRAM: what the page tells its reader to type.
install_line() { snippet sh | sed -n "s/  *# .*//; /^$1 /p"; }

# new_root NAME: an empty Debian, where "$work/inside COMMAND…" runs a command in the folder of the same name.
new_root() {
  root=$work/$1
  cp -a "$cache/debian/12" "$root"
  cp /etc/resolv.conf "$root/etc/"
  echo 'APT::Get::Assume-Yes "true";' >"$root/etc/apt/apt.conf.d/yes"
  mkdir -p "$root$projects"
  mount -t proc proc "$root/proc"
  mount --bind "$projects" "$root$projects"
  printf '#!/bin/sh\nexec chroot "%s" sh -c '\''cd "$0" && exec "$@"'\'' "$PWD" "$@"\n' "$root" >"$work/inside"
  printf '#!/bin/sh\nexec "%s" runbook "$@"\n' "$work/inside" >"$work/runbook"
  chmod +x "$work/inside" "$work/runbook"
  cd "$projects"
  "$work/inside" apt-get update -qq
}

# tutorial_script: the page's recipe and commands as a script, which stops at an exit code that the page does not show.
tutorial_script() {
  awk '
    /^```/ && block == "lua" { print "END" }
    /^```/ { block = substr($0, 4); if (block == "lua") print "cat >release.lua <<\"END\""; next }
    block == "lua" { print }
    block == "console" && sub(/^\$ /, "") { print; print "[ $? = " (/# exit code/ ? $NF : 0) " ] || exit 1" }
  ' "$page"
}

# first_recipe COMMAND…: follows the tutorial, in a shell that the command starts.
first_recipe() {
  mkdir "$projects/site"
  cd "$projects/site"
  tutorial_script >../typed
  grep -q '^runbook resume' ../typed || fail 'docs/getting-started.md does not resume a run'
  "$@" sh ../typed >../said 2>&1 || {
    cat ../said
    fail 'the first recipe of docs/getting-started.md'
  }
  cd "$projects"
  rm -r site
}

# prove PROGRAM FOLDER: where its recipes are
prove() {
  "$1" check "$2/share/runbook/recipes"
  (cd "$top" && RUNBOOK_INSTALLED=$1 TMPDIR=$projects build/tests/recipes/crib/test_crib '[.installed]')
}

# expect_demo CODE TEXT ARGUMENT…: runs `runbook demo` in the current root as an ordinary user.
expect_demo() {
  code=$1 text=$2
  shift 2
  status=0
  "$work/inside" setpriv --reuid=65534 --regid=65534 --clear-groups \
    env -i PATH=/usr/local/bin:/usr/bin:/bin HOME=/tmp/user runbook demo "$@" >"$work/demo.log" 2>&1 || status=$?
  if [ "$status" != "$code" ] || ! grep -qF -e "$text" "$work/demo.log"; then
    cat "$work/demo.log"
    fail "runbook demo $* exited with $status; expected $code and \"$text\""
  fi
}

# The root has neither anvil nor Node.js at first.
prove_demos() {
  expect_demo 40 'runbook demo bitte' crib
  expect_demo 40 'apt-get install nodejs npm' coophive --install
  expect_demo 0 'Demo passed' bitte
  cp "$top"/examples/node_modules/@foundry-rs/anvil-*/bin/anvil "$root/usr/local/bin/"
  expect_demo 0 'Demo passed' crib
  expect_demo 40 'runbook demo crib' coophive
}

# With Debian's own Node.js, and a copy of the packages that --install would download.
prove_demo_with_node() {
  "$work/inside" apt-get install -qq --no-install-recommends nodejs >/dev/null
  expect_demo 40 'runbook demo coophive --install' coophive
  sh "$top/examples/setup.sh" hardhat
  mkdir -p "$root/tmp/user/.cache"
  cp -a "${XDG_CACHE_HOME:-$HOME/.cache}/runbook" "$root/tmp/user/.cache/"
  chown -R 65534:65534 "$root/tmp/user"
  expect_demo 0 'Demo passed' coophive
}

prove_deb() {
  new_root deb
  cp "$packages"/*.deb .
  "$work/inside" sh -c "$(install_line apt)"
  first_recipe "$work/inside"
  prove "$work/runbook" /usr
  prove_demos
  prove_demo_with_node
}

prove_tarball() {
  new_root tarball
  cp "$packages"/*.tar.gz .
  "$work/inside" sh -c "$(install_line tar)"
  first_recipe "$work/inside"
  "$work/inside" apt-get install -qq --no-install-recommends libcurl4 >/dev/null  # what speaks HTTP needs it
  prove "$work/runbook" /usr/local
  prove_demos
}

prove_glibc() { RUNBOOK_PACKAGES=$packages node "$top/tests/engine/packages/tarball_test.mjs"; }

# Not optimised, the build takes half the time.
prove_git() {
  cd "$work"
  sh -c "$(install_line git | sed "s|URL|file://$top|") $work/usr -DCMAKE_CXX_FLAGS_RELWITHDEBINFO=-O0"
  first_recipe env PATH="$work/usr/bin:$PATH"
  prove "$work/usr/bin/runbook" "$work/usr"
}

# Publishes to a directory, and to a registry in the Docker daemon's network. Pulls the image as `runbook`.
publish_locally() {
  nsenter --net --target "$(cat "$work/d/pid")" sh "$top/tests/real/registry.sh" "$work/r" &
  registry=$!
  trap 'kill "$registry" "$server" || :; wait' EXIT
  until [ -e "$work/r/ready" ]; do
    kill -0 "$registry"
    sleep 0.2
  done
  image=$(cat "$work/r/address")/runbook
  set -- nsenter --net --target "$(cat "$work/d/pid")" sh "$top/engine/packages/release.sh" publish "$tag" "$packages" "$image" "$work/releases"
  if "$@" 2>/dev/null; then fail 'untested packages are published'; fi
  release verify "$tag" "$packages" debian:12
  "$@"
  if "$@" 2>/dev/null; then fail 'a release is replaced'; fi
  (cd "$work/releases/$tag" && sha256sum --check SHA256SUMS)
  docker pull -q "$image:${tag#v}"
  docker tag "$image:${tag#v}" runbook
}

# The first container is killed in the middle of a step, and a second one goes on. Without the internet: what the package
# needs is in the image that stands for debian:12.
prove_container() {
  new_root container
  "$work/inside" apt-get install -qq --no-install-recommends libcurl4 libpq5 ca-certificates git >/dev/null
  umount "$root/proc" "$root$projects"
  sh "$top/tests/real/docker_daemon.sh" "$work/d" &
  server=$!
  trap 'kill "$server" && wait "$server" || :' EXIT
  until [ -e "$work/d/ready" ]; do kill -0 "$server" && sleep 0.5; done
  export PATH="$cache/bin:$PATH" DOCKER_HOST="unix://$work/d/socket" DOCKER_CONFIG="$work/d/config"
  tar -C "$root" -c . | docker import - debian:12 >/dev/null
  publish_locally
  cat >long.lua <<'LUA'
local process = require 'process'
local function say(word, more)
  process.run { 'sh', '-c', ('echo %s >> said; %s'):format(word, more or ':'), idempotent = true }
end
step('begin', function() say 'begun' end)
step('wait', function() say('waiting', 'test -e go || sleep 600') end)
LUA
  killed=$(docker run -d -v "$projects:/work" runbook run long.lua)
  until grep -qs waiting said; do
    [ "$(docker inspect -f '{{.State.Running}}' "$killed")" = true ] || { docker logs "$killed"; fail 'the container ended'; }
    sleep 0.2
  done
  docker kill "$killed" >/dev/null
  touch go
  docker run --rm -v "$projects:/work" runbook resume
  [ "$(tr '\n' ' ' <said)" = 'begun waiting waiting ' ] || fail 'a second container does not resume the run'

  as_job='docker run --rm --user 65532:65532 --read-only --cap-drop ALL --tmpfs /tmp --workdir /tmp'
  [ "$($as_job --entrypoint id runbook -un)" = runbook ] || fail 'the user of cluster jobs has no name'
  $as_job -e RUNBOOK_PROJECT=test runbook runs --state postgres://127.0.0.1:1/none 2>&1 | grep -q refused ||
    fail 'the user of cluster jobs cannot use libpq'
}

if release package v0.0.1 "$packages" 2>/dev/null; then fail 'a tag of another version is packaged'; fi
release package "$tag" "$packages"
for name in "$@"; do
  note "$name"
  "prove_$name"
  rm -rf "${projects:?}"/*
done
