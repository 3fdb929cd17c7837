# Sourced by run.sh: the parts of the second tier. A row of the table is
#   name | seconds it takes | seconds when it is cut short | tool of setup.sh | folders that it proves
# The seconds are those of a slow machine, with the builds of its own that a part needs.
# Every part proves engine/ too. Its command is the function prove_NAME, which gets in RUNBOOK_SHARE how many percent of
# its kills, seeds or seconds there is time for; after a failure it is called once more, with the argument "again".
# To add a part: a row, a function, and for a new tool its functions in setup.sh.

parts() {
  cat <<'END'
linters | 480 | 480 | linters | modules stdlib recipes tests .clang-tidy .luarc.json
conformance | 420 | 140 | conformance | modules stdlib/core tests/conformance
browser | 20 | 20 | browser | tests/engine/report
prune_kills | 40 | 40 | | tests/engine/store
everyday_kills | 90 | 90 | | examples tests/recipes/children modules/http
campaign | 240 | 60 | | modules/eth tests/modules/eth
submissions | 120 | 120 | postgres | tests/engine/cluster stdlib/cluster
web_ui | 120 | 120 | web_ui | tests/engine/web tests/engine/report docs/web-ui.md
geth | 45 | 45 | geth | modules/eth tests/modules/eth tests/support/contracts
random_kills | 240 | 30 | | tests/crash examples
terraform | 270 | 170 | infrastructure | modules/terraform tests/modules/terraform modules/process modules/tool.cc modules/tool.h tests/engine/cli/test_terraform.cc
kubernetes | 100 | 100 | kubernetes | modules/kubectl tests/modules/kubectl tests/real/kubernetes
hardhat | 240 | 240 | hardhat | modules/hardhat tests/modules/hardhat tests/real/package.json
coophive | 60 | 60 | hardhat | tests/fakes/coophive examples/demo/coophive tests/real/package.json
kaleido | 90 | 40 | chains | recipes/kaleido modules/minikube tests/fakes/minikube tests/fakes/quorum tests/recipes/kaleido
coophive_stack | 300 | 240 | docker | recipes/coophive tests/recipes/coophive tests/fakes/coophive examples/demo/coophive tests/real/docker_daemon.sh tests/real/package.json
coophive_daily_loop | 110 | 110 | docker | recipes/coophive tests/recipes/coophive tests/fakes/coophive examples/demo/coophive
crib_published_contracts | 45 | 45 | keystone_contracts | recipes/crib modules/eth tests/recipes/crib
hardhat_node | 30 | 30 | hardhat | modules/eth tests/modules/eth tests/real/package.json
crib_on_geth | 45 | 45 | geth | recipes/crib modules/eth modules/chainlink tests/recipes/crib
crib_in_kubernetes | 160 | 100 | kubernetes | recipes/crib modules/kubectl tests/recipes/crib
ssh | 165 | 165 | ssh | modules/ssh modules/systemd tests/modules/ssh tests/modules/systemd
coophive_production | 100 | 100 | hosts | recipes/coophive tests/recipes/coophive tests/fakes/coophive examples/demo/coophive modules/systemd
helm_releases | 30 | 30 | kubernetes | modules/devspace modules/helm modules/kubectl tests/modules/devspace
threads | 200 | 200 | clang | tests/engine/journal
crib_kills | 180 | 45 | | recipes/crib modules/eth modules/chainlink tests/recipes/crib
crib_provisioning_kills | 240 | 60 | | recipes/crib modules/eth modules/chainlink tests/recipes/crib
benchmarks | 420 | 420 | peers | tests/bench modules/eth modules/ssh
web_benchmarks | 120 | 50 | web_ui | tests/bench/web
sanitizers | 700 | 420 | clang | stdlib tests
fuzzing | 700 | 200 | clang | modules/eth tests/fuzz
docker | 200 | 200 | containers | modules/docker modules/compose tests/modules/docker tests/real/docker_daemon.sh
docker_current | 60 | 60 | containers | modules/docker modules/compose tests/modules/docker
git | 20 | 20 | git | modules/git tests/modules/git
nomad | 300 | 300 | nomad | modules/nomad tests/modules/nomad tests/real/nomad_agent.sh
nomad_oldest | 90 | 90 | nomad16 | modules/nomad tests/modules/nomad tests/real/nomad_agent.sh
kubernetes_runs | 800 | 240 | pods | stdlib/cluster tests/engine/cluster tests/real/kubelet docs/kubernetes.md docs/running-on-a-cluster.md
nomad_runs | 480 | 480 | nomad_cluster | stdlib/cluster modules/nomad tests/engine/cluster tests/real/nomad docs/nomad.md
nomad_campaign | 720 | 180 | nomad_cluster | stdlib/cluster modules/nomad tests/engine/cluster tests/real/nomad
helm | 850 | 230 | releases | modules/helm modules/kubectl tests/modules/helm
nix | 15 | 15 | nix | modules/nix tests/modules/nix
sops | 15 | 15 | secrets | modules/sops tests/modules/sops
vault | 50 | 50 | tokens | modules/vault tests/modules/vault tests/real/vault_server.sh
consul | 40 | 40 | consul | modules/consul tests/modules/consul tests/real/consul_agent.sh
bitte_bootstrap | 600 | 300 | clusters | recipes/bitte modules/nix modules/sops modules/vault modules/terraform modules/ssh tests/fakes/bitte tests/recipes/bitte tests/fakes/aws tests/fakes/hashicorp_cloud tests/fakes/stand_in.mjs tests/fakes/started.mjs
packages | 240 | 240 | packages | engine/packages examples/demo tests/real/packages.sh
aws_stand_in | 240 | 120 | accounts | modules/aws tests/fakes/aws tests/fakes/stand_in.mjs tests/fakes/started.mjs
postgres | 300 | 300 | postgres | tests/engine/store tests/support
postgres_matrix | 2000 | 300 | postgres | tests/crash tests/support examples
postgres_hosts | 120 | 120 | shared_state | tests/engine/store tests/support recipes/crib modules/terraform
postgres_campaign | 120 | 60 | postgres | tests/engine/store tests/support modules/eth
END
}

# The same for parts that run only when they are named: run.sh plutus.
named_parts() {
  cat <<'END'
bitte_stand_ins | 240 | 80 | clusters | modules/terraform tests/fakes/bitte tests/fakes/hashicorp_cloud tests/fakes/stand_in.mjs tests/fakes/started.mjs
bitte_generation_c | 600 | 600 | clusters | recipes/bitte tests/fakes/bitte tests/recipes/bitte tests/fakes/aws
bitte_prepare | 300 | 100 | accounts | recipes/bitte modules/aws tests/fakes/aws tests/recipes/bitte tests/real/moto_server.sh
plutus | 900 | 200 | deployments | recipes/plutus modules/nomad modules/git tests/recipes/plutus tests/fakes/github tests/fakes/bitte/plutus
teranode_containers | 2100 | 1300 | containers | recipes/teranode tests/recipes/teranode modules/docker modules/compose tests/fakes/teranode
teranode_kubernetes | 1200 | 1200 | releases | recipes/teranode tests/recipes/teranode modules/kubectl modules/helm tests/fakes/teranode tests/real/control_plane.sh
teranode_infrastructure | 60 | 60 | terraform | recipes/teranode/infrastructure.lua modules/terraform tests/recipes/teranode/infrastructure_test.mjs
teranode_release | 1500 | 240 | images | recipes/teranode tests/recipes/teranode tests/fakes/teranode tests/fakes/github tests/real/registry.sh
kubernetes_campaign | 1500 | 200 | pods | stdlib/cluster tests/engine/cluster tests/real/kubelet
cluster_database_cost | 240 | 90 | nomad_cluster | tests/engine/cluster tests/real/nomad
recipe_plans | 600 | 600 | | recipes stdlib/test
upgrade_bitte | 450 | 450 | released | recipes/bitte tests/recipes/bitte
upgrade_coophive | 280 | 280 | released | recipes/coophive tests/recipes/coophive
upgrade_crib | 230 | 230 | released | recipes/crib tests/recipes/crib
upgrade_kaleido | 280 | 280 | released | recipes/kaleido tests/recipes/kaleido
upgrade_plutus | 100 | 100 | released | recipes/plutus tests/recipes/plutus
upgrade_teranode | 950 | 950 | released | recipes/teranode tests/recipes/teranode
END
}

# program PATH ARGUMENT…: a test program of the normal build.
program() {
  path=build/tests/$1
  shift
  "$path" "$@"
}

# offline COMMAND…: in a network namespace with only loopback, for tools that call update servers or metadata addresses.
offline() { unshare --net sh -c 'ip link set lo up && exec "$@"' - "$@"; }

# plans MODULE…: their dry runs with the real tools.
plans() {
  for module in "$@"; do offline node --test "tests/modules/$module/plan_test.mjs" || return; done
}

# some_cases PATH TAG: as many of its cases as there is time for, others each time.
some_cases() {
  chosen_cases=$(mktemp)
  program "$1" --list-test-names-only "$2" | sed 's/,/\\,/g' | shuf >"$chosen_cases"
  count=$(wc -l <"$chosen_cases")
  sed -i "$(((count * RUNBOOK_SHARE + 99) / 100))q" "$chosen_cases"
  program "$1" --input-file "$chosen_cases"
  ended=$?
  rm -f "$chosen_cases"
  return "$ended"
}

# kill_recipes SECONDS FILE…: their tests that are made for it, at as many places as there is time for.
kill_recipes() {
  seconds=$(($1 * RUNBOOK_SHARE / 100))
  shift
  build/runbook test --crash --seed "$(($(date +%s) % 1000000))" --timeout "${seconds}s" --filter 'through crashes' "$@"
}

prove_linters() { sh tests/real/linters.sh; }

# The systems that need a real tool; some of them if there is no time for all, others each time.
prove_conformance() {
  systems=$(grep -l '^export const isReal' tests/conformance/systems/*.mjs | sed 's|.*/||; s|\.mjs$||' | shuf)
  count=$(printf '%s\n' "$systems" | wc -l)
  systems=$(printf '%s\n' "$systems" | head -n $(((count * RUNBOOK_SHARE + 99) / 100)) | paste -s -d ' ' -)
  offline env CONFORMANCE="$systems" node tests/conformance/once_test.mjs &&
    offline env CONFORMANCE="$systems" node tests/conformance/elsewhere_test.mjs
}

prove_campaign() {
  [ -z "$1" ] || return  # it has played again, alone, what failed
  RUNBOOK_CAMPAIGN_SECONDS=$((240 * RUNBOOK_SHARE / 100)) program modules/eth/campaign/test_campaign '[.campaign]'
}
prove_browser() { node --test tests/engine/report/report_test.mjs; }
prove_submissions() { sh tests/real/setup.sh control_plane && offline node --test tests/engine/cluster/submissions_test.mjs; }
prove_web_ui() {
  for file in browser nginx postgres; do node "tests/engine/web/${file}_test.mjs" || return; done
  offline node tests/engine/web/cluster_test.mjs
}
prove_web_benchmarks() { node tests/bench/web/bench.mjs; }
prove_prune_kills() { node --test tests/engine/store/prune_kill_test.mjs; }
prove_postgres() {
  set --
  for file in tests/engine/store/postgres/*_test.mjs; do
    case $file in */hosts_test.mjs | */campaign_test.mjs) ;; *) set -- "$@" "$file" ;; esac
  done
  node --test "$@"
}
prove_postgres_matrix() { node tests/crash/postgres_test.mjs; }
prove_postgres_hosts() { node --test tests/engine/store/postgres/hosts_test.mjs; }
prove_postgres_campaign() { node --test tests/engine/store/postgres/campaign_test.mjs; }
prove_everyday_kills() {
  build/runbook test --crash --cuts all examples/2[6-9]_*_test.lua examples/30_nightly_test.lua &&
    build/runbook test --plan tests/recipes/children/*_test.lua
}
prove_random_kills() { program crash/test_crash '[.random]'; }
prove_terraform() {
  offline build/tests/engine/cli/test_outliving '[.terraform]' &&
    offline build/tests/modules/terraform/test_modules_terraform '[.terraform]' && plans terraform &&
    offline node --test tests/modules/terraform/checkouts_test.mjs
}
prove_geth() { program modules/test_chains '[.geth]'; }
# From a git URL, too, is a build of its own: packages.sh git.
prove_packages() { sh tests/real/packages.sh deb tarball container; }
prove_docker() { program modules/docker/test_modules_docker '[.docker]' && node --test tests/modules/docker/plan_test.mjs; }
prove_docker_current() {
  RUNBOOK_TEST_DOCKER=current program modules/docker/test_modules_docker -# \
    '[#interruption_test],logins override*,A missing compose*,What goes wrong with containers*'
}
prove_git() { PATH="$cache/conda/git/bin:$PATH" program modules/git/test_modules_git; }
prove_coophive() { node --test tests/fakes/coophive/chain_test.mjs; }
prove_kaleido() { node --test tests/recipes/kaleido/cluster_test.mjs; }
prove_coophive_stack() { sh tests/real/setup.sh geth hardhat && node --test tests/recipes/coophive/stack_test.mjs; }
prove_coophive_daily_loop() { sh tests/real/setup.sh geth hardhat && node --test tests/recipes/coophive/daily_loop_test.mjs; }
prove_crib_published_contracts() { node --test tests/recipes/crib/published_contracts_test.mjs tests/recipes/crib/plan_test.mjs; }
prove_hardhat_node() { program modules/test_chains '[.hardhat]'; }
prove_hardhat() { program modules/test_modules_hardhat '[.hardhat]'; }
prove_kubernetes() { program modules/kubectl/test_modules_kubectl '[.kubernetes]'; }
# on_kubelets NAME…: the files tests/engine/cluster/NAME_test.mjs, one at a time, on one cluster.
on_kubelets() { sh tests/real/kubelet/cluster.sh sh -ec 'for name; do node "tests/engine/cluster/${name}_test.mjs"; done' - "$@"; }
# If time is short, one of the files, chosen at random. The campaign makes 10 runs here.
prove_kubernetes_runs() {
  set -- kubernetes_schedule kubernetes_start kubernetes_campaign kubernetes
  [ "$RUNBOOK_SHARE" = 100 ] || set -- "$(shuf -n 1 -e "$@")"
  RUNBOOK_SHARE=10 on_kubelets "$@"
}
prove_kubernetes_campaign() { on_kubelets kubernetes_campaign; }
prove_ssh() {
  program modules/ssh/test_modules_ssh '[.ssh]' && program modules/systemd/test_modules_systemd '[.systemd]' &&
    node --test tests/modules/ssh/plan_test.mjs tests/modules/systemd/plan_test.mjs
}

# alone COMMAND…: with processes and a network of its own, where only this machine answers and the usual ports are free.
alone() {
  unshare --mount --net --pid --fork --mount-proc --kill-child sh -c '"$0" ip link set lo up && exec "$@"' \
    "$cache/debian/docker/bin/busybox" "$@"
}
prove_coophive_production() { alone node --test tests/recipes/coophive/production_test.mjs; }
# apart FILE PATTERN…: tests in node, alone, and the real tools come first on PATH: all, or those that $names matches. If
# there is no time for them, only those whose names match one of the patterns, another each time.
apart() {
  file=$1
  shift
  [ "$RUNBOOK_SHARE" = 100 ] && only=${names:-.} || only=$(shuf -n 1 -e "$@")
  kills=$((12 * RUNBOOK_SHARE / 100 + 1))
  alone env PATH="$cache/bin:$PATH" RUNBOOK_KILLS="$kills" PLUTUS_KILLS="$kills" \
    node --test-name-pattern "$only" --test "$file"
}
prove_aws_stand_in() {
  apart tests/fakes/aws/aws_test.mjs 'profile|principal|caller' 'client token|have little|zones' 'ours|file|organisation|answers' &&
    apart tests/fakes/aws/module_test.mjs 'server fault|errors are' 'secrets|binary|new key' &&
    RUNBOOK_TEST_AWS=aws1 apart tests/fakes/aws/module_test.mjs 'server fault|errors are' 'secrets|binary|new key' &&
    plans aws
}
prove_bitte_stand_ins() {
  apart tests/fakes/hashicorp_cloud/terraform_test.mjs . &&
    apart tests/fakes/bitte/cluster_test.mjs 'flake|dev shell|missing|in their order' 'bootstrapped|quorum' 'works in|Gen C|plutus-ops'
}
prove_bitte_prepare() { apart tests/recipes/bitte/prepare_test.mjs 'is prepared' 'killed' 'explained'; }
prove_bitte_bootstrap() {
  names='generation B|newer|makefile|whole diff' apart tests/recipes/bitte/bootstrap_test.mjs 'generation B' 'newer|makefile|whole diff'
}
prove_bitte_generation_c() {
  names='generation C' apart tests/recipes/bitte/bootstrap_test.mjs 'generation C' &&
    apart tests/recipes/bitte/jobs_test.mjs .
}
prove_plutus() {
  apart tests/recipes/plutus/edits_test.mjs . && apart tests/recipes/plutus/redeploy_test.mjs . &&
    apart tests/recipes/plutus/environment_test.mjs 'kills' 'a job that fails' 'login' 'current cue'
}
prove_teranode_containers() { node --test tests/recipes/teranode/containers_test.mjs; }
prove_teranode_kubernetes() { node --test tests/fakes/teranode/cluster_test.mjs tests/recipes/teranode/environment_test.mjs tests/recipes/teranode/mainnet_test.mjs; }
prove_teranode_infrastructure() { node --test tests/recipes/teranode/infrastructure_test.mjs; }
prove_teranode_release() { apart tests/recipes/teranode/release_test.mjs .; }

# Runs that the released version started, resumed by this one (tests/recipes/upgrade.mjs).
prove_upgrade_bitte() {
  sh tests/real/setup.sh clusters && apart tests/recipes/bitte/upgrade_test.mjs . && node --test tests/recipes/bitte/overrides_test.mjs
}
prove_upgrade_coophive() {
  sh tests/real/setup.sh geth hosts && node --test tests/recipes/coophive/upgrade_test.mjs &&
    alone node --test tests/recipes/coophive/production_upgrade_test.mjs
}
prove_upgrade_crib() { sh tests/real/setup.sh kubernetes && node --test tests/recipes/crib/upgrade_test.mjs; }
prove_upgrade_kaleido() { sh tests/real/setup.sh chains docker && alone node --test tests/recipes/kaleido/upgrade_test.mjs; }
prove_upgrade_plutus() { sh tests/real/setup.sh deployments && apart tests/recipes/plutus/upgrade_test.mjs .; }
prove_upgrade_teranode() { sh tests/real/setup.sh containers releases && node --test tests/recipes/teranode/upgrade_test.mjs; }

prove_helm_releases() { program modules/devspace/test_modules_devspace '[.kubernetes]'; }
prove_nomad() { offline env RUNBOOK_TEST_NOMAD=real build/tests/modules/nomad/test_modules_nomad '[cluster],[.nomad]' && plans nomad; }
# on_nomad NAME…: tests of `run --on`, each on a new cluster.
on_nomad() {
  for subject in "$@"; do sh tests/real/nomad/cluster.sh node --test "tests/engine/cluster/nomad_${subject}_test.mjs" || return; done
}
prove_nomad_runs() { on_nomad launcher run recovery; }
prove_nomad_campaign() { on_nomad campaign; }
prove_cluster_database_cost() { on_nomad database_cost; }
prove_nomad_oldest() {
  offline env RUNBOOK_TEST_NOMAD=real RUNBOOK_TEST_NOMAD_PROGRAM=nomad-1.6 build/tests/modules/nomad/test_modules_nomad \
    "A job is deployed*,A change that*,A plan reports*,A system job with*,Nomad's API and*"
}
prove_nix() { program modules/nix/test_modules_nix '[.nix]' && plans nix; }
prove_sops() { offline build/tests/modules/sops/test_modules_sops '[.sops]' && plans sops; }
prove_vault() { offline env RUNBOOK_TEST_VAULT=real build/tests/modules/vault/test_modules_vault '[vault],[.aws]' && plans vault; }
prove_consul() { offline env RUNBOOK_TEST_CONSUL=real build/tests/modules/consul/test_modules_consul && plans consul; }
prove_helm() { some_cases modules/helm/test_modules_helm '[.releases]' && plans kubectl; }
prove_crib_on_geth() { program recipes/crib/test_crib '[.geth]'; }
prove_crib_in_kubernetes() { program recipes/crib/test_crib '[.kubernetes]'; }
prove_recipe_plans() { build/runbook test --plan recipes/*/*_test.lua; }
prove_crib_kills() { kill_recipes 180 recipes/crib/01_deploy_contracts_test.lua recipes/crib/02_deploy_jobspecs_test.lua; }
prove_crib_provisioning_kills() { kill_recipes 240 recipes/crib/provision_test.lua; }

# Their figures are for people: others use the machine too.
prove_benchmarks() {
  cmake --build build --target runbook_bench || return
  program bench/runbook_bench || printf 'the benchmarks ended with %s\n' "$?"
}

# configure FOLDER OPTION…: a build of its own beside the normal one. To optimise it would take twice as long.
configure() {
  folder=$1
  shift
  cmake -S . -B "$folder" -G Ninja -DCMAKE_BUILD_TYPE=RelWithDebInfo -DRUNBOOK_UNITY=ON \
    -DCMAKE_CXX_FLAGS_RELWITHDEBINFO='-O0 -g1' "$@" >/dev/null
}

prove_threads() {
  configure build/tsan -DRUNBOOK_SANITIZE=thread &&
    cmake --build build/tsan --target test_journal &&
    ctest --test-dir build/tsan --output-on-failure -R '^test_journal'
}

# One build for the suite and the fuzz targets: the fuzzers' counters cost the suite little.
sanitized=build/sanitized
configure_sanitized() {
  configure "$sanitized" -DCMAKE_CXX_COMPILER=clang++-14 -DCMAKE_C_COMPILER=clang-14 -DRUNBOOK_FUZZ=ON \
    -DRUNBOOK_SANITIZE=address,undefined
}

# targets PATTERN: those of the sanitized build whose whole name it matches.
targets() { cmake --build "$sanitized" --target help | sed -n "s/^\($1\): phony$/\1/p"; }

# The engine's own tests; some of them if there is no time for all, others each time.
# ASan keeps what was freed for a while: how much memory a run takes cannot be asked of it. The slow hash of a
# secret takes minutes there for each long reason.
prove_sanitizers() {
  [ -z "$1" ] || return  # run_suite has run again, alone, what failed
  configure_sanitized || return
  programs=$(targets 'test_[a-z]*' | grep -xE 'test_(base|io|journal|lua|recipe|service|step|store|view)' | shuf)
  count=$(printf '%s\n' "$programs" | wc -l)
  programs=$(printf '%s\n' "$programs" | head -n $(((count * RUNBOOK_SHARE + 99) / 100)))
  printf 'under the sanitizers: %s\n' "$(printf '%s' "$programs" | tr '\n' ' ')"
  # shellcheck disable=SC2086  # one word per target
  cmake --build "$sanitized" --target $programs &&
    run_suite "$sanitized" -j3 -R "^($(printf '%s' "$programs" | tr '\n' '|')):" -LE 'bench|timing' \
      -E 'costs no more memory|A long reason'
}

prove_fuzzing() {
  configure_sanitized || return
  fuzzers=$(targets 'fuzz_[a-z_]*')
  # shellcheck disable=SC2086  # one word per target
  [ -n "$fuzzers" ] && cmake --build "$sanitized" --target $fuzzers || return
  RUNBOOK_FUZZ_SECONDS=$((${RUNBOOK_FUZZ_SECONDS:-30} * RUNBOOK_SHARE / 100))
  export RUNBOOK_FUZZ_SECONDS
  # xargs fails if one of them does. Three at a time; each says what it found.
  printf '%s\n' $fuzzers | xargs -P 3 -I '{}' sh tests/real/fuzz_one.sh '{}'
}
