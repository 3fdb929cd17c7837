#!/usr/bin/env bash
# The jobs of workflows/deploy.yml: deploy.sh prepare|release|stop|cleanup. Copy this file to .github/deploy.sh.
set -euo pipefail
export RECIPE=deploy.lua GATE='release to production'

# Finds the run that all jobs and re-runs of this workflow run share.
load_status() {
  run=$(runbook runs --since 70d --output json |
    jq -r 'map(select(.recipe == env.RECIPE and .once_for == env.GITHUB_RUN_ID))[0].run // ""')
  status='{ "state": "none", "steps": [], "approvals": [] }'
  [ -z "$run" ] || status=$(runbook status "$run" --output json)
}
query() { jq -r "$1" <<<"$status"; }
has() { jq -e "$1" <<<"$status" >/dev/null; }
gate_is() { has "any(.steps[]; .path == env.GATE and .state == \"$1\")"; }
verdict_is() { has "[.approvals[] | select(.step == env.GATE)][-1].verdict == $1"; }
is_approved() { verdict_is '"approved"' || gate_is ok || gate_is skipped; }
fail() {
  echo "::error::$1"
  exit 1
}
reject() { fail "$1. To deploy the branch, run: gh workflow run deploy.yml --ref $GITHUB_REF_NAME"; }

check_release() {
  git rev-parse HEAD >/dev/null ||
    fail "Git cannot read the checkout, so edits would not reach the next job. In the image, install Git and run: git config --system safe.directory '*'"
  if has '.state | IN("cancelled", "undone")' || verdict_is '"denied"'; then
    reject 'This release was denied or cancelled'
  fi
  if [ "$GITHUB_RUN_ATTEMPT" != 1 ] && has '.state | IN("none", "ok")'; then
    tip=$(git ls-remote origin "$GITHUB_REF" | cut -f1)
    [ "$tip" = "$GITHUB_SHA" ] || has "any(.git_changes[]?; .refs.HEAD == \"$tip\")" ||
      reject 'The branch has a newer commit'
  fi
}

# Fetches by object ID, and so never gets someone's later commit.
fetch_commits() {
  for id in $(jq -r '.refs[]' <<<"$1"); do
    git cat-file -e "$id" 2>/dev/null || git fetch --quiet --no-tags origin "$id" || return
  done
}

# Moves HEAD and the branches as one call of the run did.
apply_change() {
  branch=$(jq -r --arg current "$(git branch --show-current)" '.branch // $current | ltrimstr("refs/heads/")' <<<"$1")
  git checkout --quiet --detach "$(jq -r '.refs.HEAD // "HEAD"' <<<"$1")"
  jq -r '.refs | del(.HEAD) | to_entries[] | if .value == "" then "delete \(.key)" else "update \(.key) \(.value)" end' <<<"$1" |
    git update-ref --stdin
  [ -z "$branch" ] || git checkout --quiet -B "$branch"
}

# Gives this checkout the run's history, tags, commits and branches that the remote has. runbook stops if the run needs others.
fetch_pushed_work() {
  has '.git_changes and .state != "ok"' || return 0
  if has 'any(.git_changes[]; .unshallow)' && [ "$(git rev-parse --is-shallow-repository)" = true ]; then
    git fetch --quiet --no-tags --unshallow origin "$GITHUB_SHA"
  fi
  remote_tags=$(git ls-remote --tags origin | sort)
  tags=$(query '[.git_changes[].refs] | add | to_entries[] | "\(.value)\t\(.key)"' | sort | comm -12 - <(echo "$remote_tags"))
  [ -z "$tags" ] || tr '\t' : <<<"$tags" | git fetch --quiet --no-tags --force --stdin origin

  mapfile -t changes < <(query '.git_changes[] | .refs |= with_entries(select(.key | startswith("refs/tags/") | not)) | tojson')
  for change in "${changes[@]}"; do
    if fetch_commits "$change"; then
      apply_change "$change"
    else
      echo "Could not fetch the commit of step $(jq .step <<<"$change"). That is harmless if the run has replaced it, or makes it again."
    fi
  done
}

deploy() {
  if [ "$GITHUB_RUN_ATTEMPT" != 1 ] && has '.state == "failed"'; then
    runbook resume "$run" "$@" # a re-run is consent to repeat the failed command
  else
    runbook run "$RECIPE" --once-for "$GITHUB_RUN_ID" "$@"
  fi
}

load_status
case $1 in
  prepare)
    check_release
    if is_approved; then
      echo "Run $run is approved. The job release continues it."
      exit
    fi
    fetch_pushed_work
    deploy || [ $? = 10 ] # 10: the run is waiting
    load_status
    has '.state == "ok"' || gate_is waiting || fail "Run $run waits before the gate \"$GATE\". Re-run this job when it can continue"
    ;;
  release)
    check_release
    has '.state == "ok"' || is_approved || gate_is waiting || gate_is failed ||
      fail "The run has not reached the gate \"$GATE\". Choose \"Re-run all jobs\""
    if gate_is waiting && verdict_is null; then runbook approve "$run" "$GATE" 2>&1 | sed '/^Next:/,$d'; fi
    fetch_pushed_work
    deploy --approve "$GATE"
    ;;
  stop) # GitHub's signals do not reach runbook
    if has '.state | IN("running", "submitted")'; then runbook stop "$run"; fi
    ;;
  cleanup) # a run that is approved, or has not reached the gate, stays for a re-run
    if ! has '.state | IN("waiting", "failed")' || is_approved || ! { gate_is waiting || gate_is failed; }; then exit 0; fi
    fetch_pushed_work
    if gate_is waiting; then # fail the gate, so that on_fail runs
      verdict_is '"denied"' || runbook deny "$run" "$GATE" || true
      runbook resume "$run" --until "$GATE" || true
      load_status
      if gate_is waiting && verdict_is '"denied"'; then fail "on_fail has not run. Fix the error above, or run: runbook cancel $run"; fi
    fi
    runbook cancel "$run" --reason 'the release was not approved'
    ;;
  *) fail "Unknown job: $1" ;;
esac
