# shellcheck shell=sh
# runbook demo bitte: bitte/bootstrap against the mocks of its tests, through its gates, a failure and a resume.
# shellcheck source=examples/demo/lib.sh
. "$DEMO_ROOT/examples/demo/lib.sh"

# The mock server is a test that never ends. It keeps the state of the mocks between the sessions of the run.
start_mocks() {
  server=$DEMO_SCRATCH/helpers
  mkdir -p "$server/lib"
  cp "$DEMO_ROOT"/examples/demo/bitte/lib/*.lua recipes/bitte/lib/skeleton.lua "$server/lib/"
  cat >"$server/mocks_test.lua" <<'END'
local test = require 'test'
local project = env 'DEMO_SCRATCH' .. '/project'
test('mock server', function() test.serve(project, require('scenario').prepare(project)) end)
END
  (cd "$server" && runbook test mocks_test.lua || : >"$server/failed") </dev/null >"$server/mocks.log" 2>&1 &
  until [ -S .runbook/mocks ]; do
    if [ -e "$server/failed" ]; then
      cat "$server/mocks.log"
      abort 'the mock server did not start.'
    fi
    sleep 0.05
  done
}

# count LINE: how often the mocks have logged this side effect.
count() { grep -cx "$1" side-effects.log || :; }

# run_state: the state of the newest run.
run_state() { runbook status --output json | sed -n 's/.*"state":"\([a-z]*\)".*/\1/p'; }

intro 'runbook demo bitte: bootstrap a Nomad cluster on AWS' \
  'runbook, its journal, the unchanged recipe bitte/bootstrap, and the files that it writes.' \
  'AWS, Terraform and Terraform Cloud, Nix, git, sops, SSH, four NixOS machines, Consul, Vault and Nomad. These are
  the mocks of the recipe'"'"'s tests; the flag --mocks sends every external call to them.'
start_mocks
export TFE_TOKEN=mock-terraform-cloud-token

section 'Start the run; it stops at an approval gate'
say 'The recipe creates the repository of the cluster from a skeleton and asks for a review. With --no-input it does not
  prompt: it saves its state and exits with code 10.'
run_expecting 10 runbook run bitte/bootstrap -P cluster.json --mocks --no-input

section 'Approve and continue; a NixOS switch fails'
run runbook approve @last 'approve the repository'
say 'Each Terraform plan has its own gate, which --approve answers in advance. After the machines are up, the recipe
  installs certificates on one machine at a time. The switch on core-2 will time out.'
run_expecting 1 runbook resume --mocks --no-input --approve 'approve network' --approve 'approve core'

section 'Inspect the failed run'
run runbook status
say 'The journal records that this run uses mocks. Without --mocks it is rejected, so it can never reach the real AWS.'
run_expecting 12 runbook resume
pause resume '"runbook show", "runbook logs" or "cat side-effects.log"'

section 'Resume; only the failed switch is repeated'
run runbook resume --mocks --no-input --approve 'approve consul' --approve 'approve clients'

section 'Check the side effects'
say 'The mocks logged what was done to them in side-effects.log. Each machine needs two switches: one for its first
  start and one for its certificates.'
echo
check 'state of the run' ok "$(run_state)"
for workspace in network core consul clients; do
  check "terraform applies of $workspace" 1 "$(count "terraform apply $workspace")"
done
check 'intermediate CAs installed in Vault' 1 "$(count 'vault install intermediate CA')"
check 'timed-out switches on core-2' 1 "$(count 'switch core-2 timed out')"
for machine in core-1 core-2 core-3 monitoring; do
  check "completed switches on $machine" 2 "$(count "switch $machine completed")"
done
finish 'The run took three sessions, and only the failed switch was repeated. The recipe is
  recipes/bitte/bootstrap.lua.'
