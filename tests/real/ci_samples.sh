# shellcheck shell=sh disable=SC2154  # suite.sh defines scratch
# Sourced by parts.sh: the cases that CI takes from the long parts of the campaign.

# named_case PROGRAM NAME: one case of a C++ test program, which fails if it has no such case.
named_case() {
  printf 'case: %s\n' "$2"
  offline "build/tests/$1" "$(printf '%s' "$2" | sed 's/,/\\,/g')"
}

prove_ci_equivalence() { offline env RUNBOOK_SHARE=25 CONFORMANCE_CASES='^(?!aws|consul|nix|vault)' node tests/conformance/equivalence_test.mjs; }
prove_ci_differential() {
  offline env RUNBOOK_SHARE=1 node --test --test-reporter tap --test-concurrency 2 --test-name-pattern '^(helm|kubectl|nomad: a large|rollback sequences|terraform)' tests/conformance/differential/*_test.mjs
}

# Kills the main operation of each tool after its side effect, and resumes it.
prove_ci_conformance() {
  offline env RUNBOOK_SHARE=100 CONFORMANCE='hardhat kubernetes nomad ssh terraform' \
    CONFORMANCE_CASES='^(hardhat.deploy|helm.upgrade|kubectl.rollout_restart|nomad.run_job|ssh.run|terraform.apply): kill' \
    node tests/conformance/once_test.mjs
}

prove_ci_kubectl() { named_case modules/kubectl/test_modules_kubectl 'A recipe brings up, changes and deletes what a real cluster has'; }
prove_ci_helm() { named_case modules/helm/test_modules_helm 'A release is installed, upgraded, taken back and uninstalled'; }
prove_ci_terraform() {
  named_case modules/terraform/test_modules_terraform 'A change that failed is named, and the rest is done when its cause is mended'
}
prove_ci_nomad() {
  export RUNBOOK_TEST_NOMAD=real
  named_case modules/nomad/test_modules_nomad 'A job is deployed, found as it was, changed, taken back and stopped'
}
prove_ci_hardhat() { named_case modules/test_modules_hardhat 'The real Hardhat deploys once, and finds again what stands'; }
prove_ci_jsonrpc() { named_case modules/test_chains 'On geth, killed at each kind of event, a deployment and a transfer happen once'; }
prove_ci_ssh() { named_case modules/ssh/test_modules_ssh 'The examples do what they show'; }

# Node.js succeeds if a pattern matches no test, so this also requires the test's own result.
prove_ci_web_ui() {
  step 'a release in the browser' node --test-reporter tap --test-name-pattern 'by mouse$' tests/engine/web/browser_test.mjs &&
    grep -q '^ok .*by mouse$' "$scratch/output"
}
