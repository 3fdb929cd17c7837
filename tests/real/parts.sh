# Sourced by part.sh. A part runs its Node.js files of tiers.txt with run_files, unless it has a function prove_NAME here. It runs
# RUNBOOK_SHARE percent of its cases, and takes every random choice from RUNBOOK_SEED. Exit status 77 skips the part, with its last
# line as the reason.

. tests/real/ci_samples.sh
. tests/real/sanitizers.sh

# Prints the lines of stdin in an order that depends only on the seed.
seeded_order() {
  while IFS= read -r item; do
    printf '%.16s %s\n' "$(printf '%s' "$RUNBOOK_SEED $item" | sha256sum)" "$item"
  done | LC_ALL=C sort | cut -d ' ' -f 2-
}

# Prints RUNBOOK_SHARE percent of the lines of stdin, at least one.
sample() { seeded_order | awk -v share="$RUNBOOK_SHARE" '{ line[NR] = $0 } END { for (i = 0; i < NR * share / 100; i++) print line[i + 1] }'; }

# one_of WORD…
one_of() { printf '%s\n' "$@" | seeded_order | head -n 1; }

# program PATH ARGUMENT…: a test program of the normal build.
program() {
  path=build/tests/$1
  shift
  "$path" "$@"
}

# offline COMMAND…: in a network namespace with only loopback, for tools that call update servers or metadata addresses.
offline() { unshare --net sh -c 'ip link set lo up && exec "$@"' - "$@"; }

# alone COMMAND…: with processes and a network of its own, where only this machine answers and the usual ports are free.
alone() { offline unshare --mount --pid --fork --mount-proc --kill-child "$@"; }

# with_tools COMMAND…: alone, and the real tools come first on PATH.
with_tools() { alone env PATH="$cache/bin:$PATH" "$@"; }

# on_nomad COMMAND…: on a new Nomad cluster.
on_nomad() { sh tests/real/nomad/cluster.sh "$@"; }

# some_cases PATH TAG: a sample of the program's cases.
some_cases() {
  program "$1" --list-test-names-only "$2" | sed 's/,/\\,/g' | sample >"$scratch/sample"
  [ -s "$scratch/sample" ] && program "$1" --input-file "$scratch/sample"
}

# kill_recipes SECONDS FILE…: their tests that are made for it, at as many places as there is time for.
kill_recipes() {
  seconds=$(($1 * RUNBOOK_SHARE / 100))
  shift
  build/runbook test --crash --seed "$RUNBOOK_SEED" --timeout "${seconds}s" --filter 'through crashes' "$@"
}

prove_linters() { sh tests/real/linters.sh; }

# A sample of the systems that need a real tool.
prove_conformance() {
  systems=$(grep -l '^export const isReal' tests/conformance/systems/*.mjs | sed 's|.*/||; s|\.mjs$||' | sample | paste -s -d ' ' -)
  offline env RUNBOOK_SHARE=100 CONFORMANCE="$systems" node tests/conformance/once_test.mjs &&
    offline env CONFORMANCE="$systems" node tests/conformance/elsewhere_test.mjs
}

prove_campaign() {
  RUNBOOK_CAMPAIGN_SECONDS=$((240 * RUNBOOK_SHARE / 100)) program modules/eth/campaign/test_campaign '[.campaign]'
}
prove_site() { sh docs/site/build.sh; }
prove_site_in_browser() { prove_site && node tests/docs/site_test.mjs build/site; }
prove_ci_repairs() { node tests/crash/repairs/repairs_test.mjs sample; }
prove_repairs() { node tests/crash/repairs/repairs_test.mjs whole; }
prove_repairs_variants() {
  node --test tests/modules/eth/shared_payments_test.mjs || return
  for variant in postgres concurrent signer deployment safe; do node tests/crash/repairs/repairs_test.mjs "$variant" || return; done
}
prove_repeating_flags() {
  node tests/crash/repeating_flags_test.mjs postgres && offline node --test tests/engine/cluster/repeating_flags_test.mjs
}
prove_web_benchmarks() { node tests/bench/web/bench.mjs; }
prove_released_stores() { node --test tests/engine/store/released/stores_test.mjs tests/engine/store/released/situations_test.mjs; }
prove_everyday_kills() {
  build/runbook test --crash --cuts all examples/2[6-9]_*_test.lua examples/30_nightly_test.lua &&
    build/runbook test --plan tests/recipes/children/*_test.lua
}
prove_default_tests() { sh examples/setup.sh tests hardhat && run_suite build -j6; }
prove_gcc() {
  sh examples/setup.sh tests hardhat && CXX=g++ CI=true sh tests/support/build.sh build/gcc && run_suite build/gcc -j6
}
prove_extended() { sh examples/setup.sh hardhat && run_suite build -j6 -C slow -L extended; }
prove_crash_points() { run_suite build -j4 -C slow -L crash_points; }
# replay_cases COUNT: the differential test of resumed steps.
replay_cases() { REPLAY_CASES=$(($1 * RUNBOOK_SHARE / 100)) REPLAY_POSTGRES=5 node tests/crash/replay/differential_test.mjs; }
prove_replay() { replay_cases 300 && node tests/crash/replay/postgres_test.mjs; }
prove_tool_benchmarks() { offline node tests/bench/tools/bench.mjs; }
prove_stream_benchmarks() { node tests/bench/streams_bench.mjs; }
prove_replay_benchmarks() { node tests/bench/calls_bench.mjs; }
prove_replay_campaign() { replay_cases 10000; }
prove_latency() { program engine/cli/test_cli '[.latency]'; }
prove_random_kills() { program crash/test_crash '[.random]'; }
prove_terraform() {
  offline build/tests/engine/cli/test_outliving '[.terraform]' &&
    offline build/tests/modules/terraform/test_modules_terraform '[.terraform]' && run_files
}
prove_geth() { offline build/tests/modules/test_chains '[.geth]' && run_files; }
# From a git URL, too, is a build of its own: packages.sh git.
prove_packages() { sh tests/real/packages.sh deb tarball glibc container; }
prove_docker() {
  program modules/docker/test_modules_docker '[.docker]' && run_files &&
    RUNBOOK_TEST_DOCKER=current program modules/docker/test_modules_docker -# \
      '[#interruption_test],logins override*,A missing compose*,What goes wrong with containers*'
}
prove_git() { PATH="$cache/conda/git/bin:$PATH" program modules/git/test_modules_git && run_files; }
prove_coophive_real_programs() {
  if [ -z "${RUNBOOK_COOPHIVE:-}" ] || [ -z "${RUNBOOK_COOPHIVE_CHECKOUT:-}" ] || [ -z "${RUNBOOK_BACALHAU:-}" ]; then
    echo 'RUNBOOK_COOPHIVE, RUNBOOK_COOPHIVE_CHECKOUT or RUNBOOK_BACALHAU is not set; see tests/recipes/coophive/README.md'
    return 77
  fi
  run_files
}
prove_hardhat() { program modules/test_modules_hardhat '[.hardhat]' && program modules/test_chains '[.hardhat]' && run_files; }
prove_kubernetes() {
  program modules/kubectl/test_modules_kubectl '[.kubernetes]' && program modules/devspace/test_modules_devspace '[.kubernetes]' && run_files
}
# on_kubelets NAME…: the files tests/engine/cluster/NAME_test.mjs, one at a time, on one cluster.
on_kubelets() { sh tests/real/kubelet/cluster.sh sh -ec 'for name; do node "tests/engine/cluster/${name}_test.mjs"; done' - "$@"; }
# If time is short, one of the files, chosen at random. The campaign makes 10 runs here.
prove_kubernetes_runs() {
  set -- kubernetes_schedule kubernetes_start kubernetes_campaign kubernetes
  [ "$RUNBOOK_SHARE" = 100 ] || set -- "$(one_of "$@")"
  RUNBOOK_SHARE=10 on_kubelets "$@"
}
prove_kubernetes_jobs() {
  node tests/modules/psql_test.mjs && sh tests/real/kubelet/cluster.sh \
    node --test tests/modules/kubectl/run_job_test.mjs tests/modules/kubectl/resumed_deployments_test.mjs
}
prove_kubernetes_setup() { on_kubelets kubernetes_setup; }
prove_kubernetes_campaign() { on_kubelets kubernetes_campaign; }
prove_ssh() { program modules/ssh/test_modules_ssh '[.ssh]' && program modules/systemd/test_modules_systemd '[.systemd]' && run_files; }

# apart FILE PATTERN…: tests in node, alone, and the real tools come first on PATH: all, or those that $names matches. If
# there is no time for them, only those whose names match one of the patterns, chosen by the seed.
apart() {
  file=$1
  shift
  [ "$RUNBOOK_SHARE" = 100 ] && only=${names:-.} || only=$(one_of "$@")
  kills=$((12 * RUNBOOK_SHARE / 100 + 1))
  with_tools env RUNBOOK_KILLS="${RUNBOOK_KILLS:-$kills}" node --test-name-pattern "$only" --test "$file"
}
prove_aws_stand_in() {
  apart tests/fakes/aws/aws_test.mjs 'profile|principal|caller' 'client token|have little|zones' 'ours|file|organisation|answers' &&
    apart tests/fakes/aws/module_test.mjs 'server fault|errors are' 'secrets|binary|new key' &&
    RUNBOOK_TEST_AWS=aws1 apart tests/fakes/aws/module_test.mjs 'server fault|errors are' 'secrets|binary|new key' &&
    offline node --test tests/modules/aws/plan_test.mjs
}
prove_bitte_stand_ins() {
  apart tests/fakes/hashicorp_cloud/terraform_test.mjs . &&
    apart tests/fakes/bitte/cluster_test.mjs 'flake|dev shell|missing|in their order' 'bootstrapped|quorum' 'works in|Gen C|plutus-ops'
}
prove_bitte_prepare() { apart tests/recipes/bitte/prepare_test.mjs 'is prepared' 'killed' 'explained'; }
prove_bitte_bootstrap() {
  names='generation B|stops the run|are applied|newer|makefile|whole diff' apart tests/recipes/bitte/bootstrap_test.mjs \
    'generation B|stops the run|are applied' 'newer|makefile|whole diff'
}
prove_bitte_generation_c() {
  names='generation C' apart tests/recipes/bitte/bootstrap_test.mjs 'generation C' &&
    apart tests/recipes/bitte/jobs_test.mjs .
}
prove_plutus() {
  apart tests/recipes/plutus/edits_test.mjs . && apart tests/recipes/plutus/redeploy_test.mjs . &&
    apart tests/recipes/plutus/environment_test.mjs 'kills' 'a job that fails' 'login' 'current cue'
}
prove_teranode_release() { apart tests/recipes/teranode/release_test.mjs .; }

# In these parts a release starts runs, and this version resumes them.
prove_upgrade_payments() {
  export RUNBOOK_RELEASED=c8d54039 # version 0.6.0
  sh tests/real/setup.sh released && run_files
}
prove_upgrade_root() {
  node tests/engine/store/released/outer_root_test.mjs && node tests/engine/recipe/project_root_test.mjs --released &&
    node tests/engine/store/released/installed_recipe_test.mjs
}

prove_nomad() {
  offline env RUNBOOK_TEST_NOMAD=real build/tests/modules/nomad/test_modules_nomad '[cluster],[.nomad]' && run_files &&
    offline env RUNBOOK_TEST_NOMAD=real RUNBOOK_TEST_NOMAD_PROGRAM=nomad-1.6 build/tests/modules/nomad/test_modules_nomad \
      "A job is deployed*,A change that*,A plan reports*,A system job with*,Nomad's API and*"
}
prove_places() {
  for file in tests/engine/files/places_test.mjs tests/engine/files/unedited_test.mjs; do
    RUNBOOK_TEST_PLACES=docker node --test "$file" && RUNBOOK_TEST_PLACES=nomad on_nomad node --test "$file" || return
  done
}
# resume_tests PLACE COMMAND…: gives the command the test files that tests/support/resume_place.mjs runs in that place.
resume_tests() {
  place=$1
  shift
  for file in files/inputs/baseline resume/moved_head session/parameter_sources cli/gate_values cli/harmless_edits cli/missing_work; do
    set -- "$@" "tests/engine/${file}_test.mjs"
  done
  RUNBOOK_TEST_RESUME=$place "$@"
}
prove_resume_checkouts() {
  for where in postgres checkout; do
    resume_tests "$where" node --test tests/engine/session/changed_variables_test.mjs tests/engine/session/parameter_users_test.mjs || return
  done
}
prove_resume_nomad() {
  for where in $(printf '%s\n' nomad to_nomad from_nomad | sample); do
    resume_tests "$where" on_nomad node --test --test-concurrency=1 || return
  done
}
prove_nix() { program modules/nix/test_modules_nix '[.nix]' && run_files; }
prove_sops() { offline build/tests/modules/sops/test_modules_sops '[.sops]' && run_files; }
prove_vault() { offline env RUNBOOK_TEST_VAULT=real build/tests/modules/vault/test_modules_vault '[vault],[.aws]' && run_files; }
prove_consul() { offline env RUNBOOK_TEST_CONSUL=real build/tests/modules/consul/test_modules_consul && run_files; }
prove_helm() { some_cases modules/helm/test_modules_helm '[.releases]' && run_files; }
prove_crib_on_geth() { offline build/tests/recipes/crib/test_crib '[.geth]'; }
prove_crib_in_kubernetes() { program recipes/crib/test_crib '[.kubernetes]'; }
prove_recipe_plans() { build/runbook test --plan recipes/*/tests/*_test.lua; }
prove_crib_kills() {
  kill_recipes 180 recipes/crib/tests/01_deploy_contracts_test.lua recipes/crib/tests/02_deploy_jobspecs_test.lua && run_files
}
prove_crib_provisioning_kills() { kill_recipes 240 recipes/crib/tests/provision_test.lua; }

# A slow figure does not fail the program; an error does.
prove_benchmarks() {
  cmake --build build --target runbook_bench && program bench/runbook_bench && node tests/bench/git_cost_bench.mjs &&
    node tests/bench/parse_bench.mjs
}

prove_devspace_real() {
  if [ -z "${RUNBOOK_DEVSPACE:-}" ]; then
    echo 'RUNBOOK_DEVSPACE is not set; see tests/recipes/crib/README.md'
    return 77
  fi
  run_files
}

prove_crib_real_nodes() {
  if [ -z "${RUNBOOK_CHAINLINK:-}" ]; then
    echo 'RUNBOOK_CHAINLINK is not set; see tests/recipes/crib/README.md'
    return 77
  fi
  sh tests/recipes/crib/real_nodes.sh
}

prove_bitte_first_start() {
  if [ -z "${RUNBOOK_BITTE_CHECKOUTS:-}${RUNBOOK_BITTE_PROGRAMS:-}" ]; then
    echo 'RUNBOOK_BITTE_CHECKOUTS and RUNBOOK_BITTE_PROGRAMS are not set; see tests/recipes/bitte/first_start/README.md'
    return 77
  fi
  sh tests/recipes/bitte/first_start/run.sh
}

prove_teranode_real_node() {
  if [ -z "${RUNBOOK_TERANODE:-}" ]; then
    echo 'RUNBOOK_TERANODE is not set; see tests/recipes/teranode/README.md'
    return 77
  fi
  sh tests/recipes/teranode/real_node.sh
}

prove_teranode_real_operator() {
  if [ -z "${RUNBOOK_TERANODE_OPERATOR:-}" ] || [ -z "${RUNBOOK_TERANODE_CHART:-}" ]; then
    echo 'RUNBOOK_TERANODE_OPERATOR or RUNBOOK_TERANODE_CHART is not set; see tests/recipes/teranode/README.md'
    return 77
  fi
  offline node tests/recipes/teranode/operator_test.mjs --real-operator
}

prove_kaleido_real_nodes() {
  if [ -z "${RUNBOOK_QUORUM:-}" ]; then
    echo 'RUNBOOK_QUORUM is not set; see tests/recipes/README.md'
    return 77
  fi
  sh tests/real/kubelet/cluster.sh node tests/recipes/kaleido/real_test.mjs
}

prove_crib_upstream() {
  if [ -z "${RUNBOOK_CRIB_DATA:-}" ]; then
    echo 'RUNBOOK_CRIB_DATA is not set; see tests/recipes/crib/README.md'
    return 77
  fi
  run_files
}

prove_arm64() { sh tests/real/arm64/build.sh && run_files; }
prove_fresh_machine() { sh tests/real/fresh_machine.sh; }
