# Plans each pull request, and deploys each push to main. Copy this file to .github/workflows/deploy.yml.
# runbook's manual explains it in docs/github-actions.md. Replace the image, DEPLOY_* and AWS_* with your own.
name: deploy
on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read # a job whose steps push needs its own "contents: write"
# One deployment at a time. Each pull request has its own group.
concurrency: deploy-${{ github.head_ref }}
env:
  RUNBOOK_STATE_USER: ci
  RUNBOOK_STATE_PASSWORD: ${{ secrets.RUNBOOK_STATE_PASSWORD }}
  RUNBOOK_STATE_KEY: ${{ secrets.RUNBOOK_STATE_KEY }}
  # A resume compares the variables that select a system, so all jobs need the same values. Set them here.
  AWS_REGION: eu-west-1
  AWS_DEFAULT_REGION: eu-west-1
jobs:
  plan:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    container: registry.example.com/runbook-with-tools
    env: # read-only credentials, because a plan executes the pull request's code
      DEPLOY_HOST: ${{ vars.DEPLOY_HOST }}
      DEPLOY_TOKEN: ${{ secrets.READ_ONLY_TOKEN }}
    steps:
      - uses: actions/checkout@v5
      - run: runbook check
      - run: runbook test
      - if: env.RUNBOOK_STATE_PASSWORD != '' # forks and Dependabot get no secrets
        run: runbook plan deploy.lua --output markdown >>"$GITHUB_STEP_SUMMARY"
  prepare:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-latest
    container: registry.example.com/runbook-with-tools
    env: # the repository's values, for the steps before the gate
      DEPLOY_HOST: ${{ vars.DEPLOY_HOST }}
      DEPLOY_TOKEN: ${{ secrets.DEPLOY_TOKEN }}
    steps:
      - uses: actions/checkout@v5
      - run: bash .github/deploy.sh prepare
      - if: cancelled()
        run: bash .github/deploy.sh stop
  release:
    needs: prepare
    environment: production
    runs-on: ubuntu-latest
    container: registry.example.com/runbook-with-tools
    env: # the environment's values, for the steps after the gate
      DEPLOY_HOST: ${{ vars.DEPLOY_HOST }}
      DEPLOY_TOKEN: ${{ secrets.DEPLOY_TOKEN }}
    steps:
      - uses: actions/checkout@v5
      - run: bash .github/deploy.sh release
      - if: cancelled()
        run: bash .github/deploy.sh stop
  cleanup:
    needs: [prepare, release]
    if: always() && github.event_name != 'pull_request' && needs.release.result != 'success'
    runs-on: ubuntu-latest
    container: registry.example.com/runbook-with-tools
    env: # as in prepare, because on_fail and finally clean up after its steps
      DEPLOY_HOST: ${{ vars.DEPLOY_HOST }}
      DEPLOY_TOKEN: ${{ secrets.DEPLOY_TOKEN }}
    steps:
      - uses: actions/checkout@v5
      - run: bash .github/deploy.sh cleanup
