# Sourced by part.sh: the command of each part in parts.txt, as the function prove_NAME. It runs RUNBOOK_SHARE percent of
# its cases, and takes every random choice from RUNBOOK_SEED. Exit status 77 skips the part, with its last line as the reason.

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

# plans MODULE…: their dry runs with the real tools.
plans() {
  for module in "$@"; do offline node --test "tests/modules/$module/plan_test.mjs" || return; done
}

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

prove_equivalence() { offline node tests/conformance/equivalence_test.mjs && offline node tests/modules/kubectl/updates_test.mjs; }

prove_campaign() {
  RUNBOOK_CAMPAIGN_SECONDS=$((240 * RUNBOOK_SHARE / 100)) program modules/eth/campaign/test_campaign '[.campaign]'
}
prove_hosted_endpoints() { node tests/modules/eth/campaign/hosted/campaign_test.mjs && node tests/recipes/crib/hosted_test.mjs; }
prove_cast() { offline node --test tests/modules/eth/cast_test.mjs; }
prove_site() { sh docs/site/build.sh; }
prove_site_in_browser() { prove_site && node tests/docs/site_test.mjs build/site; }
prove_browser() { node --test tests/engine/report/report_test.mjs; }
prove_cluster_files() { offline node --test tests/engine/cluster/project_files_test.mjs tests/engine/cluster/corrected_parameters_test.mjs; }
prove_schedules() { offline node --test tests/engine/cluster/schedules_test.mjs tests/engine/cluster/consent_test.mjs; }
prove_submissions() { offline node --test tests/engine/cluster/submissions_test.mjs tests/engine/cluster/questions_test.mjs; }
prove_continuations() { offline node --test tests/engine/cluster/continuation_test.mjs; }
prove_ci_repairs() { node tests/crash/repairs/repairs_test.mjs sample; }
prove_repairs() { node tests/crash/repairs/repairs_test.mjs whole; }
prove_repairs_variants() {
  node --test tests/modules/eth/shared_payments_test.mjs || return
  for variant in postgres concurrent signer deployment safe; do node tests/crash/repairs/repairs_test.mjs "$variant" || return; done
}
prove_repeating_flags() {
  node tests/crash/repeating_flags_test.mjs postgres && offline node --test tests/engine/cluster/repeating_flags_test.mjs
}
prove_ci_jobs() { offline node --test tests/engine/cluster/ci_test.mjs; }
prove_github_workflow() { node --test tests/engine/cli/github_workflow_test.mjs tests/engine/cli/github_pushes_test.mjs; }
prove_web_ui() {
  for file in browser nginx outage postgres; do node "tests/engine/web/${file}_test.mjs" || return; done
  offline node tests/engine/web/cluster_test.mjs
}
prove_web_benchmarks() { node tests/bench/web/bench.mjs; }
prove_prune_kills() { node --test tests/engine/store/prune_kill_test.mjs; }
prove_compatibility() { offline node tests/compatibility/examples_test.mjs; }
prove_released_stores() { node --test tests/engine/store/released/stores_test.mjs tests/engine/store/released/situations_test.mjs; }
prove_postgres_contract() { node --test tests/engine/store/postgres/contract_test.mjs; }
prove_postgres() {
  set --
  for file in tests/engine/store/postgres/*_test.mjs; do
    case $file in */contract_test.mjs | */hosts_test.mjs | */campaign_test.mjs) ;; *) set -- "$@" "$file" ;; esac
  done
  node --test "$@"
}
prove_postgres_matrix() { node tests/crash/postgres_test.mjs; }
prove_postgres_hosts() { node --test tests/engine/store/postgres/hosts_test.mjs; }
prove_postgres_campaign() { node --test tests/engine/store/postgres/campaign_test.mjs; }
prove_postgresql_upgrade() { node --test tests/recipes/postgresql_upgrade_test.mjs; }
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
prove_streams() { offline node --test tests/conformance/real_streams_test.mjs; }
prove_tool_benchmarks() { offline node tests/bench/tools/bench.mjs; }
prove_stream_benchmarks() { node tests/bench/streams_bench.mjs; }
prove_replay_benchmarks() { node tests/bench/calls_bench.mjs; }
prove_replay_campaign() { replay_cases 10000; }
prove_replay_tools() { offline node tests/crash/replay/tools_test.mjs && offline node tests/crash/replay/deployment_tools_test.mjs; }
prove_replay_upgrade() { node tests/crash/replay/released_test.mjs; }
prove_recipes_at_a_terminal() { offline node --test tests/recipes/terminal_test.mjs; }
prove_latency() { program engine/cli/test_cli '[.latency]'; }
prove_random_kills() { program crash/test_crash '[.random]'; }
prove_terraform() {
  offline build/tests/engine/cli/test_outliving '[.terraform]' &&
    offline build/tests/modules/terraform/test_modules_terraform '[.terraform]' && plans terraform &&
    offline node --test tests/modules/terraform/checkouts_test.mjs tests/modules/terraform/copied_project_test.mjs \
      tests/modules/terraform/interrupted_apply_test.mjs tests/modules/terraform/warnings_test.mjs \
      tests/modules/terraform/corrections_test.mjs tests/modules/terraform/empty_plan_test.mjs tests/modules/terraform/inputs_test.mjs
}
prove_deployment_kills() { node tests/modules/eth/deployment_kills_test.mjs; }
prove_safe() { node --test tests/modules/safe/versions_test.mjs tests/modules/safe/proposals_test.mjs; }
prove_safe_purposes() { node --test tests/modules/safe/purposes_test.mjs; }
prove_safe_endpoints() { node --test tests/modules/safe/endpoints_test.mjs; }
prove_safe_upgrade() { node --test tests/modules/safe/upgrade_test.mjs; }
prove_contract_release() { offline node tests/modules/safe/release_test.mjs; }
prove_geth() { offline build/tests/modules/test_chains '[.geth]' && offline node --test tests/modules/eth/stuck_on_geth_test.mjs; }
# From a git URL, too, is a build of its own: packages.sh git.
prove_packages() { sh tests/real/packages.sh deb tarball glibc container; }
prove_docker_build() { node --test tests/engine/packages/docker_build_test.mjs; }
prove_stalled_lock() { node --test tests/engine/store/stalled_lock_test.mjs; }
prove_docker() { program modules/docker/test_modules_docker '[.docker]' && node --test tests/modules/docker/plan_test.mjs tests/modules/docker/mounts_test.mjs; }
prove_docker_current() {
  RUNBOOK_TEST_DOCKER=current program modules/docker/test_modules_docker -# \
    '[#interruption_test],logins override*,A missing compose*,What goes wrong with containers*'
}
prove_git() { PATH="$cache/conda/git/bin:$PATH" program modules/git/test_modules_git && node --test tests/engine/files/reftable_test.mjs; }
prove_coophive() { node --test tests/fakes/coophive/services_test.mjs && node --test tests/fakes/coophive/chain_test.mjs; }
prove_kaleido() { node --test tests/recipes/kaleido/cluster_test.mjs; }
prove_coophive_stack() { node --test tests/recipes/coophive/stack_test.mjs && node --test tests/recipes/coophive/resume_test.mjs; }
prove_coophive_boot() { offline node --test tests/recipes/coophive/boot_test.mjs; }
prove_coophive_daily_loop() { node --test tests/recipes/coophive/daily_loop_test.mjs; }
prove_coophive_real_programs() {
  if [ -z "${RUNBOOK_COOPHIVE:-}" ] || [ -z "${RUNBOOK_COOPHIVE_CHECKOUT:-}" ] || [ -z "${RUNBOOK_BACALHAU:-}" ]; then
    echo 'RUNBOOK_COOPHIVE, RUNBOOK_COOPHIVE_CHECKOUT or RUNBOOK_BACALHAU is not set; see tests/recipes/coophive/README.md'
    return 77
  fi
  node --test tests/recipes/coophive/real_programs_test.mjs
}
prove_crib_published_contracts() {
  node --test tests/recipes/crib/published_contracts_test.mjs tests/recipes/crib/plan_test.mjs tests/recipes/crib/every_input_test.mjs
}
prove_http_certificates() { offline node tests/modules/http_certificates_test.mjs; }
prove_hardhat_node() { program modules/test_chains '[.hardhat]'; }
prove_hardhat() { program modules/test_modules_hardhat '[.hardhat]'; }
prove_hardhat_campaign() { offline node tests/modules/hardhat/campaign_test.mjs; }
prove_hardhat_deploy2() { offline node tests/modules/hardhat/rocketh_test.mjs; }
prove_hardhat_endpoints() { offline node tests/modules/hardhat/endpoints_test.mjs; }
prove_hardhat_sends() { offline node tests/modules/hardhat/sends_test.mjs; }
prove_hardhat_recovery() { offline node tests/modules/hardhat/recovery_test.mjs; }
prove_kubernetes() { program modules/kubectl/test_modules_kubectl '[.kubernetes]'; }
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
prove_corrections() { offline node tests/engine/files/inputs/real_tools_test.mjs; }
prove_reverted_deployments() { offline node tests/crash/replay/reverted_deployments_test.mjs; }
prove_kubernetes_exec() { sh tests/real/kubelet/cluster.sh node --test tests/modules/kubectl/exec_test.mjs; }
prove_kubernetes_setup() { on_kubelets kubernetes_setup; }
prove_kubernetes_campaign() { on_kubelets kubernetes_campaign; }
prove_ansible() { offline node tests/modules/ssh/ansible_test.mjs; }
prove_systemd() { node --test tests/modules/systemd/real_test.mjs; }
prove_ssh() {
  program modules/ssh/test_modules_ssh '[.ssh]' && program modules/systemd/test_modules_systemd '[.systemd]' &&
    node --test tests/modules/ssh/plan_test.mjs tests/modules/ssh/new_login_test.mjs tests/modules/systemd/plan_test.mjs \
      tests/modules/ssh/results_test.mjs tests/conformance/secret_leaks_test.mjs
}

# alone COMMAND…: with processes and a network of its own, where only this machine answers and the usual ports are free.
alone() { offline unshare --mount --pid --fork --mount-proc --kill-child "$@"; }
# with_tools COMMAND…: alone, and the real tools come first on PATH.
with_tools() { alone env PATH="$cache/bin:$PATH" "$@"; }
prove_coophive_production() { alone node --test tests/recipes/coophive/production_test.mjs; }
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
    plans aws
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
prove_bitte_kills() { node --test tests/recipes/bitte/kills_test.mjs; }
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

# In these parts the last release starts runs, and this version resumes them.
prove_upgrade_bitte() { with_tools node --test tests/recipes/bitte/upgrade_test.mjs; }
prove_key_rotation() { offline node --test tests/engine/cluster/key_rotation_test.mjs; }
prove_upgrade_cluster() { offline node --test tests/engine/cluster/upgrade_test.mjs; }
prove_upgrade_repairs() { node --test tests/engine/store/released/repaired_payments_test.mjs; }
prove_upgrade_payments() {
  export RUNBOOK_RELEASED=c8d54039 # version 0.6.0
  sh tests/real/setup.sh released && node --test tests/engine/store/released/closed_payments_test.mjs
}
prove_upgrade_calls() { offline node tests/conformance/released_calls_test.mjs; }
prove_upgrade_root() {
  node tests/engine/store/released/outer_root_test.mjs && node tests/engine/recipe/project_root_test.mjs --released &&
    node tests/engine/store/released/installed_recipe_test.mjs
}
prove_upgrade_coophive() {
  node --test tests/recipes/coophive/upgrade_test.mjs &&
    alone node --test tests/recipes/coophive/production_upgrade_test.mjs
}
prove_upgrade_recipes() { offline node --test tests/recipes/coophive/deploy_scripts_test.mjs; }
prove_upgrade_crib() { node --test tests/recipes/crib/upgrade_test.mjs; }
prove_upgrade_kaleido() { alone node --test tests/recipes/kaleido/upgrade_test.mjs; }
prove_upgrade_plutus() { with_tools node --test tests/recipes/plutus/upgrade_test.mjs; }
prove_upgrade_teranode() { node --test tests/recipes/teranode/upgrade_test.mjs; }

prove_helm_releases() { program modules/devspace/test_modules_devspace '[.kubernetes]'; }
prove_nomad() {
  offline env RUNBOOK_TEST_NOMAD=real build/tests/modules/nomad/test_modules_nomad '[cluster],[.nomad]' && plans nomad &&
    offline node tests/modules/nomad/repeated_jobs_test.mjs && offline node tests/modules/nomad/updates_test.mjs
}
prove_differential() { offline node --test tests/conformance/differential/*_test.mjs; }
# on_nomad NAME…: tests of `run --on`, each on a new cluster.
on_nomad() {
  for subject in "$@"; do sh tests/real/nomad/cluster.sh node --test "tests/engine/cluster/nomad_${subject}_test.mjs" || return; done
}
prove_nomad_runs() { on_nomad launcher run recovery files; }
prove_places() {
  for file in tests/engine/files/places_test.mjs tests/engine/files/unedited_test.mjs; do
    RUNBOOK_TEST_PLACES=docker node --test "$file" && RUNBOOK_TEST_PLACES=nomad sh tests/real/nomad/cluster.sh node --test "$file" || return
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
prove_resume_checkouts() { resume_tests postgres node --test && resume_tests checkout node --test; }
prove_resume_nomad() {
  for where in $(printf '%s\n' nomad to_nomad from_nomad | sample); do
    resume_tests "$where" sh tests/real/nomad/cluster.sh node --test --test-concurrency=1 || return
  done
}
prove_nomad_setup() { on_nomad setup; }
prove_nomad_schedules() { on_nomad schedules; }
prove_nomad_campaign() { on_nomad campaign; }
prove_cluster_database_cost() { on_nomad database_cost; }
prove_nomad_oldest() {
  offline env RUNBOOK_TEST_NOMAD=real RUNBOOK_TEST_NOMAD_PROGRAM=nomad-1.6 build/tests/modules/nomad/test_modules_nomad \
    "A job is deployed*,A change that*,A plan reports*,A system job with*,Nomad's API and*"
}
prove_nix() { program modules/nix/test_modules_nix '[.nix]' && plans nix; }
prove_sops() { offline build/tests/modules/sops/test_modules_sops '[.sops]' && plans sops && offline node --test tests/modules/sops/plaintext_test.mjs; }
prove_vault() { offline env RUNBOOK_TEST_VAULT=real build/tests/modules/vault/test_modules_vault '[vault],[.aws]' && plans vault; }
prove_consul() { offline env RUNBOOK_TEST_CONSUL=real build/tests/modules/consul/test_modules_consul && plans consul; }
prove_helm() { some_cases modules/helm/test_modules_helm '[.releases]' && plans kubectl && offline node --test tests/modules/kubectl/diff_test.mjs; }
prove_helm_rollouts() { offline node tests/modules/helm/rollout_test.mjs; }
prove_helm_warnings() { offline node tests/modules/helm/warnings_test.mjs; }
prove_kubectl_watch() { offline node tests/modules/kubectl/watch_test.mjs && offline node tests/modules/kubectl/workload_reads_test.mjs; }
prove_kubectl_migration() { offline node tests/modules/kubectl/field_migration_test.mjs; }
prove_second_deployments() { offline node tests/modules/kubectl/second_deployment_test.mjs && offline node tests/modules/kubectl/ignored_changes_test.mjs; }
prove_crib_on_geth() { offline build/tests/recipes/crib/test_crib '[.geth]'; }
prove_crib_pods() { node --test tests/recipes/crib/pods_test.mjs; }
prove_crib_in_kubernetes() { program recipes/crib/test_crib '[.kubernetes]'; }
prove_recipe_plans() { build/runbook test --plan recipes/*/tests/*_test.lua; }
prove_crib_kills() {
  node --test tests/recipes/crib/resume_test.mjs &&
    kill_recipes 180 recipes/crib/tests/01_deploy_contracts_test.lua recipes/crib/tests/02_deploy_jobspecs_test.lua
}
prove_crib_provisioning_kills() { kill_recipes 240 recipes/crib/tests/provision_test.lua; }

# A slow figure does not fail the program; an error does.
prove_benchmarks() { cmake --build build --target runbook_bench && program bench/runbook_bench && node tests/bench/git_cost_bench.mjs; }

prove_devspace_real() {
  if [ -z "${RUNBOOK_DEVSPACE:-}" ]; then
    echo 'RUNBOOK_DEVSPACE is not set; see tests/recipes/crib/README.md'
    return 77
  fi
  offline node tests/modules/devspace/real_test.mjs && offline node tests/recipes/crib/real_devspace_test.mjs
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

prove_teranode_operator() { node tests/recipes/teranode/operator_test.mjs; }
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
  node --test tests/recipes/crib/upstream_test.mjs
}

prove_arm64() { sh tests/real/arm64/build.sh && offline node tests/real/arm64/arm64_test.mjs; }
prove_fresh_machine() { sh tests/real/fresh_machine.sh; }
