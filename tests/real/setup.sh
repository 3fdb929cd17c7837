#!/bin/sh
# Installs the real tools that the integration tests need, each once:
#   sh tests/real/setup.sh [--seconds] [TOOL|GROUP]…     without a name: all
# Tools come from conda-forge (conda-packages.txt) or Debian where either has them. The rest are built with Go
# (tools/*.mod) or installed with npm and pip. Except for clang and the browser they go into a cache outside the tree
# (RUNBOOK_REAL_CACHE, default ~/.cache/runbook-real), whose bin/ has the programs. Debian packages are unpacked there,
# not installed. Fails with the reason if a tool is unavailable.
# --seconds: prints the estimated installation time, 0 if everything is installed.
# To add a tool: a line in conda-packages.txt; or have_NAME, fetch_NAME and a line in seconds_for.
set -eu

top=$(CDPATH='' cd -- "$(dirname -- "$0")/../.." && pwd)
cache=${RUNBOOK_REAL_CACHE:-${HOME:?}/.cache/runbook-real}
geth_version=1.17.10
all='age ansible arm64 arm64_machine aws aws1 aws_provider browser cast cfssl clang compose consul crane cue cue016 debian debian_image docker docker_cli geth git hardhat hardhat3 helm helm3
hardhat_deploy2 just keystone_contracts kubernetes linters mkdocs nginx nix nomad nomad16 containerd kubelet postgres postgres16 postgres17 provider pyinfra registry released rsync safe sops ssh
terraform terraform012 terraform013 terraform15 terraform012_providers tofu valgrind vault'

say() { printf 'setup: %s\n' "$*" >&2; }
lack() {
  say "cannot install $1: $2"
  exit 1
}
need() { command -v "$1" >/dev/null 2>&1 || lack "$2" "$1 is not installed"; }

# shellcheck source-path=SCRIPTDIR
. "$top/tests/real/arm64/tools.sh"
. "$top/tests/real/conda.sh"
. "$top/tests/real/released.sh"
. "$top/tests/real/tool_sets.sh"

have_clang() { command -v clang++-14 >/dev/null 2>&1 && command -v clang-tidy-14 >/dev/null 2>&1; }
fetch_clang() { sh "$top/examples/setup.sh" real && have_clang || lack clang 'apt does not install it'; }

have_browser() { command -v chromium >/dev/null 2>&1 && npm ls --prefix "$top/tests/engine/report" >/dev/null 2>&1; }
fetch_browser() {
  need npm browser
  sh "$top/examples/setup.sh" browser || lack browser 'apt does not install chromium'
  npm ci --prefix "$top/tests/engine/report" --no-audit --no-fund --ignore-scripts --loglevel=error >&2 || lack browser 'npm ci failed'
}

have_geth() { "$cache/bin/geth" version 2>/dev/null | grep -q "^Version: $geth_version"; }

fetch_geth() {
  need go geth
  GOBIN=$cache/bin GOFLAGS=-mod=mod go install "github.com/ethereum/go-ethereum/cmd/geth@v$geth_version" >&2 ||
    lack geth 'go install failed'
}

# have_npm_packages NAME MANIFEST, fetch_npm_packages NAME MANIFEST: the packages of a manifest in tests/real.
have_npm_packages() { cmp -s "$top/tests/real/$2" "$cache/$1/package.json" && [ -f "$cache/$1/complete" ]; }
fetch_npm_packages() {
  there=$cache/$1
  need npm "$1"
  mkdir -p "$there"
  rm -f "$there/complete"
  cp "$top/tests/real/$2" "$there/package.json"
  (cd "$there" && npm install --no-audit --no-fund --ignore-scripts --loglevel=error >&2) || lack "$1" 'npm install failed'
  : >"$there/complete"
}

have_hardhat() { have_npm_packages hardhat package.json; }
fetch_hardhat() { fetch_npm_packages hardhat package.json; }

have_hardhat3() { have_npm_packages hardhat3 hardhat3/package.json; }
fetch_hardhat3() { (PATH=$cache/conda/node22/bin:$PATH && fetch_npm_packages hardhat3 hardhat3/package.json); }

have_hardhat_deploy2() { have_npm_packages hardhat_deploy2 hardhat_deploy2/package.json; }
fetch_hardhat_deploy2() { (PATH=$cache/conda/node22/bin:$PATH && fetch_npm_packages hardhat_deploy2 hardhat_deploy2/package.json); }

have_cast() { have_npm_packages cast cast/package.json && [ -x "$cache/bin/cast" ]; }
fetch_cast() {
  fetch_npm_packages cast cast/package.json
  (cd "$cache/bin" && set -- ../cast/node_modules/@foundry-rs/cast-*/bin/cast && chmod +x "$1" && ln -sf "$1" cast) ||
    lack cast 'npm installed no program for this platform'
}

have_safe() { have_npm_packages safe safe/package.json; }
fetch_safe() { fetch_npm_packages safe safe/package.json; }

have_eslint() { have_npm_packages eslint eslint/package.json; }
fetch_eslint() { fetch_npm_packages eslint eslint/package.json; }

# version_of PROGRAM: that of the first module which tools/PROGRAM.mod requires.
version_of() { awk '/^(require|\t)[^()]* v/ { print $NF; exit }' "$top/tests/real/tools/$1.mod"; }

have_program() { [ -x "$cache/bin/$1" ] && cmp -s "$top/tests/real/tools/$1.mod" "$cache/go/$1/complete"; }

# build_program PROGRAM PACKAGE: as tools/PROGRAM.mod says.
build_program() {
  module=$top/tests/real/tools/$1.mod
  there=$cache/go/$1
  need go "$1"
  rm -rf "$there"
  mkdir -p "$there"
  cp "$module" "$there/go.mod"
  (cd "$there" && CGO_ENABLED=0 go build -mod=mod -ldflags '-s -w' -o "$cache/bin/$1" "$2") >&2 ||
    lack "$1" 'go build failed'
  cp "$module" "$there/complete"
}

have_consul() { have_program consul; }
fetch_consul() { build_program consul github.com/hashicorp/consul; }

have_cue() { have_program cue; }
fetch_cue() { build_program cue cuelang.org/go/cmd/cue; }

have_kwok() { have_program kwok; }
fetch_kwok() { build_program kwok sigs.k8s.io/kwok/cmd/kwok; }

# terraform and tofu find it with TF_CLI_CONFIG_FILE=CACHE/providers/config, each under the registry that it asks.
have_provider() { have_program terraform-provider-local && [ -f "$cache/providers/config" ]; }
fetch_provider() {
  program=terraform-provider-local
  build_program "$program" "github.com/terraform-providers/$program"
  version=$(version_of "$program")
  for registry in registry.terraform.io registry.opentofu.org; do
    folder=$cache/providers/$registry/hashicorp/local/${version#v}/linux_$(go env GOARCH)
    mkdir -p "$folder"
    ln -f "$cache/bin/$program" "$folder/${program}_$version"
  done
  printf 'provider_installation {\n  filesystem_mirror { path = "%s" }\n}\n' "$cache/providers" >"$cache/providers/config"
}

# terraform 0.12 looks for providers in the directory of its executable.
have_terraform012_providers() { [ -x "$cache/conda/terraform012/bin/terraform-provider-null_v1.0.0" ]; }
fetch_terraform012_providers() {
  have_program terraform-provider-null ||
    build_program terraform-provider-null github.com/terraform-providers/terraform-provider-null
  for program in terraform-provider-local terraform-provider-null; do
    ln -f "$cache/bin/$program" "$cache/conda/terraform012/bin/${program}_$(version_of "$program")"
  done
}

# unpack NAME PACKAGE…: Debian packages into debian/NAME. Installed, they would start services where systemd runs.
unpack() {
  name=$1
  there=$cache/debian/$1
  shift
  need apt-get "$name"
  rm -rf "$there"
  mkdir -p "$there/packages"
  (cd "$there/packages" && { apt-get download "$@" || { apt-get update -qq && apt-get download "$@"; }; }) >&2 ||
    lack "$name" 'apt-get download failed'
  for package in "$there/packages"/*.deb; do dpkg-deb -x "$package" "$there"; done
  rm -r "$there/packages"
}

have_docker() { [ -x "$cache/bin/docker" ]; }
fetch_docker() {
  unpack docker docker.io containerd runc tini busybox-static libdevmapper1.02.1 \
    iptables libip4tc2 libip6tc2 libmnl0 libnetfilter-conntrack3 libnfnetlink0 libnftnl11 libxtables12
  ln -s iptables-nft "$cache/debian/docker/usr/sbin/iptables"
  ln -sf ../debian/docker/usr/bin/docker "$cache/bin/docker"
}

# isolated.sh needs this of the machine.
have_cgroup_v1() { [ -d /sys/fs/cgroup/memory ]; }
fetch_cgroup_v1() {
  say 'a test cluster needs cgroup v1'
  exit 77 # skips the part
}

# The container runtime of kubelet/cluster.sh.
have_containerd() { [ -f "$cache/debian/containerd/complete" ]; }
fetch_containerd() {
  unpack containerd containerd runc containernetworking-plugins tini busybox-static
  : >"$cache/debian/containerd/complete"
}

# An empty Debian 12, for packages.sh to copy.
have_debian() { [ -d "$cache/debian/12" ]; }
fetch_debian() { sh "$top/tests/real/debian_root.sh" create 12 "$cache/debian/12" || lack debian 'debootstrap failed'; }

# A substitute for the image debian:12, on which runbook's image builds without a network. Needs `debian`.
have_debian_image() {
  tar -tf "$cache/debian/image.tar" ./usr/bin/git >/dev/null 2>&1 && command -v dpkg-shlibdeps >/dev/null && command -v file >/dev/null
}
fetch_debian_image() {
  sh "$top/examples/setup.sh" packages
  there=$cache/debian/image
  # shellcheck disable=SC2016  # the inner shell expands them
  unshare --mount sh -ec 'mount --mkdir -t tmpfs image "$1"
    cp -a "$1/../12/." "$1"
    sh "$2" run "$1" sh -ec "apt-get update -qq; apt-get install -qq --no-install-recommends ca-certificates git libcurl4 libpq5" >&2
    tar -C "$1" -cf "$1.partial" --exclude ./etc/apt/sources.list --exclude "./var/cache/apt/*" --exclude "./var/lib/apt/lists/*" \
      --exclude "./usr/share/locale/*" .
    mv "$1.partial" "$1.tar"' sh "$there" "$top/tests/real/debian_root.sh" || lack debian_image 'apt does not install its packages'
}

# busybox and tcsh are login shells for the tests.
have_ssh() { [ -f "$cache/debian/ssh/complete" ] && [ -x "$cache/debian/ssh/bin/tcsh" ]; }
fetch_ssh() {
  unpack ssh openssh-server libwrap0 busybox-static tcsh
  : >"$cache/debian/ssh/complete"
}

have_ansible() { [ -x "$cache/ansible/bin/ansible-inventory" ]; }
fetch_ansible() {
  sh "$top/examples/setup.sh" python
  { python3 -m venv "$cache/ansible" && "$cache/ansible/bin/pip" install -q 'ansible-core==2.19.*'; } >&2 ||
    lack ansible 'pip install failed'
}

have_mkdocs() { cmp -s "$top/docs/site/requirements.txt" "$cache/mkdocs/complete"; }
fetch_mkdocs() {
  sh "$top/examples/setup.sh" python
  { python3 -m venv --clear "$cache/mkdocs" &&
    "$cache/mkdocs/bin/pip" install -q --no-deps --no-compile -r "$top/docs/site/requirements.txt"; } >&2 || lack mkdocs 'pip install failed'
  cp "$top/docs/site/requirements.txt" "$cache/mkdocs/complete"
}

# The peer of the ssh benchmark.
have_pyinfra() { [ -x "$cache/pyinfra/bin/pyinfra" ]; }
fetch_pyinfra() {
  sh "$top/examples/setup.sh" python
  { python3 -m venv "$cache/pyinfra" && "$cache/pyinfra/bin/pip" install -q pyinfra==3.10.0; } >&2 ||
    lack pyinfra 'pip install failed'
}

have_nginx() { [ -f "$cache/debian/nginx/complete" ]; }
fetch_nginx() {
  unpack nginx nginx nginx-common
  : >"$cache/debian/nginx/complete"
}

# The PostgreSQL server, its client programs and library, and PgBouncer. tests/support/postgres.mjs starts them.
have_postgres() { [ -f "$cache/debian/postgres/complete" ]; }
fetch_postgres() {
  unpack postgres postgresql-15 postgresql-client-15 libpq5 libicu72 libxml2 libxslt1.1 pgbouncer libevent-2.1-7 libc-ares2
  : >"$cache/debian/postgres/complete"
}

have_age() { [ -x "$cache/bin/age" ]; }
fetch_age() {
  unpack age age
  ln -sf ../debian/age/usr/bin/age-keygen ../debian/age/usr/bin/age "$cache/bin"
}

have_rsync() { [ -x "$cache/bin/rsync" ]; }
fetch_rsync() {
  unpack rsync rsync libpopt0
  # shellcheck disable=SC2016  # the wrapper expands it
  printf '#!/bin/sh\nLD_LIBRARY_PATH=$(echo "%s"/usr/lib/*-linux-*) exec "%s/usr/bin/rsync" "$@"\n' "$there" "$there" >"$cache/bin/rsync"
  chmod +x "$cache/bin/rsync"
}

have_cfssl() { [ -x "$cache/bin/cfssl" ]; }
fetch_cfssl() {
  unpack cfssl golang-cfssl
  ln -sf ../debian/cfssl/usr/bin/cfssljson ../debian/cfssl/usr/bin/cfssl "$cache/bin"
}

# It works without the internet, in a store of its own: NIX_FOLDER, else ~/.nix.
have_nix() { [ -x "$cache/bin/nix" ]; }
fetch_nix() {
  unpack nix nix-bin libboost-context1.74.0 libcpuid16 libgc1 libarchive13
  there=$cache/debian/nix
  printf '{ "flakes": [], "version": 2 }\n' >"$there/registry.json"
  # Without the path of its hook every build ends with "unexpected EOF reading a line".
  cat >"$there/nix.conf" <<EOF
experimental-features = nix-command flakes
flake-registry = $there/registry.json
build-hook = $there/usr/libexec/nix/build-remote
build-users-group =
sandbox = false
substituters =
EOF
  cat >"$cache/bin/nix" <<EOF
#!/bin/sh
folder=\${NIX_FOLDER:-\${HOME:?}/.nix}
export NIX_CONF_DIR='$there' NIX_STORE_DIR="\$folder/store" NIX_STATE_DIR="\$folder/var" NIX_LOG_DIR="\$folder/log"
export LD_LIBRARY_PATH='$there/usr/lib/x86_64-linux-gnu:$there/usr/lib/nix'
exec '$there/usr/bin/nix' "\$@"
EOF
  chmod +x "$cache/bin/nix"
}

# Version 1 of the AWS CLI, as aws1, and moto_server, a mock of AWS.
aws_packages='awscli==1.46.3 moto[server]==5.2.7'
have_aws1() { [ "$(cat "$cache/python/complete" 2>/dev/null)" = "$aws_packages" ]; }
fetch_aws1() {
  sh "$top/examples/setup.sh" python
  rm -rf "$cache/python"
  # shellcheck disable=SC2086  # one word per package
  if ! { python3 -m venv "$cache/python" && "$cache/python/bin/pip" install -q $aws_packages; } >&2; then
    lack aws1 'pip install failed'
  fi
  ln -sf ../python/bin/aws "$cache/bin/aws1"
  ln -sf ../python/bin/moto_server "$cache/bin"
  printf '%s\n' "$aws_packages" >"$cache/python/complete"
}

# The provider that makes terraform's resources in the folder which stands for AWS.
have_aws_provider() { cat "$top/tests/fakes/bitte/provider"/* | cmp -s - "$cache/go/terraform-provider-aws/complete"; }
fetch_aws_provider() {
  need go aws_provider
  RUNBOOK_REAL_CACHE=$cache sh "$top/tests/fakes/bitte/provider.sh" || lack aws_provider 'go build failed'
}

# A registry of images, for loopback.
have_registry() { [ -f "$cache/debian/registry/complete" ]; }
fetch_registry() {
  unpack registry docker-registry
  : >"$cache/debian/registry/complete"
}

# A compiler for arm64, and what runs its programs here.
have_arm64() { [ -x "$cache/bin/aarch64-linux-gnu-gcc" ]; }
fetch_arm64() {
  there=$cache/debian/arm64
  unpack arm64 binutils-aarch64-linux-gnu cpp-12-aarch64-linux-gnu gcc-12-aarch64-linux-gnu libc6-arm64-cross \
    libc6-dev-arm64-cross libgcc-12-dev-arm64-cross libgcc-s1-arm64-cross linux-libc-dev-arm64-cross qemu-user-static
  ln -sf ../debian/arm64/usr/bin/qemu-aarch64-static "$cache/bin"
  cat >"$cache/bin/aarch64-linux-gnu-gcc" <<EOF
#!/bin/sh
export LD_LIBRARY_PATH='$there/usr/lib/x86_64-linux-gnu'
exec '$there/usr/bin/aarch64-linux-gnu-gcc-12' "\$@"
EOF
  chmod +x "$cache/bin/aarch64-linux-gnu-gcc"
}

# Chainlink's published contracts, compiled with the commands in crib's README. Its first block has a version in its first
# line, and its second block is for 1.3.0 only.
compile_commands() { # compile_commands NUMBER
  awk -v wanted="$1" '/^## / { inside = $0 == "## Bytecode files" } /^```$/ { open = 0 }
    open && count == wanted { print } inside && /^```sh$/ { open = 1; count++ }' "$top/recipes/crib/README.md"
}
have_keystone_contracts() { { compile_commands 1 && compile_commands 2; } | cmp -s - "$cache/keystone_contracts/complete"; }
fetch_keystone_contracts() {
  need npm keystone_contracts
  there=$cache/keystone_contracts
  rm -rf "$there"
  for version in 1.2.0 1.3.0; do
    commands=$(compile_commands 1 | sed "1s/=.*/=$version/" && if [ $version = 1.3.0 ]; then compile_commands 2; fi)
    mkdir -p "$there/$version"
    (cd "$there/$version" && npm_config_loglevel=error sh -ec "$commands" && rm -r package compiled ./*.tgz) >&2 ||
      lack keystone_contracts "compiling $version failed"
  done
  { compile_commands 1 && compile_commands 2; } >"$there/complete"
}

seconds_for() {
  case $1 in
    age | cfssl | cgroup_v1 | nginx | nix | registry | rsync | ssh) echo 5 ;;
    cast | containerd | docker | eslint | hardhat3 | hardhat_deploy2 | mkdocs | postgres) echo 20 ;;
    ansible | clang | cue | keystone_contracts | pyinfra | safe) echo 40 ;;
    arm64 | browser | debian | debian_image | hardhat) echo 60 ;;
    aws_provider | provider | terraform012_providers) echo 70 ;;
    arm64_machine | aws1 | kwok) echo 100 ;;
    geth) echo 180 ;;
    consul) echo 220 ;;
    released) echo 400 ;;
    *) conda_row "$1" >/dev/null && echo 10 ;;
  esac
}

# for_tool have|fetch TOOL
for_tool() {
  if conda_row "$2" >/dev/null; then "$1_conda_tool" "$2"; else "$1_$2"; fi
}

seconds=
if [ "${1:-}" = --seconds ]; then
  seconds=0
  shift
fi
# shellcheck disable=SC2086  # one word per tool
[ $# -gt 0 ] || set -- $all
for name in "$@"; do
  for tool in $(members_of "$name"); do
    if ! takes=$(seconds_for "$tool"); then
      say "there is no tool $tool"
      exit 2
    fi
    if for_tool have "$tool"; then continue; fi
    if [ -n "$seconds" ]; then
      seconds=$((seconds + takes))
    else
      say "getting $tool (about $takes seconds, once)"
      mkdir -p "$cache/bin"
      for_tool fetch "$tool"
    fi
  done
done
[ -z "$seconds" ] || echo "$seconds"
