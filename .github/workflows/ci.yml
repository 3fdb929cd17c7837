name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ['v*']
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

# The scripts get a cleared environment, because runbook changes its output when GitHub's variables are set.
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    container: &test-container
      image: golang:1.26-bookworm # Debian 12 with Go and Git
      # The tests create namespaces and mounts, and need an init process that reaps orphans.
      options: --privileged --init --shm-size=1g
      # Their Docker daemons cannot keep data on the container's overlay filesystem.
      volumes: ['temporary:/tmp']
    steps:
      - &checkout
        uses: actions/checkout@v5
        with:
          fetch-depth: 0 # tests read the commit of the last release
          persist-credentials: false
      - uses: ./.github/actions/prepare
        with:
          tools: ci
      - uses: actions/cache@v5
        with: &compiler-cache
          path: /root/.cache/ccache
          key: ccache-${{ github.sha }}
          restore-keys: ccache-
      - name: Run the tests
        env:
          RUNBOOK_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: env -i --default-signal HOME=/root LANG=C.UTF-8 PATH="$PATH" RUNBOOK_BASE="$RUNBOOK_BASE" .ci/run

  # The README's command, as an ordinary user with sudo.
  quickstart:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - *checkout
      - run: env -i --default-signal HOME="$HOME" LANG=C.UTF-8 PATH="$PATH" sh examples/quickstart.sh

  docker-build:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - *checkout
      - run: sh engine/packages/docker_build.sh && docker run --rm runbook version

  # Fills one cache for all shards of the campaign.
  tools:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container: *test-container
    steps:
      - *checkout
      - uses: ./.github/actions/prepare
        with:
          tools: all
      - name: Install all tools
        run: |
          export HOME=/root
          sh examples/setup.sh build node hardhat
          sh tests/real/setup.sh

  campaign:
    needs: tools
    # If a tool cannot be installed, the parts that do not need it still run.
    if: ${{ !cancelled() && needs.tools.result != 'skipped' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    container: *test-container
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    env:
      # The runners cannot run these parts. Any other skipped part or case fails the job.
      NEED_CGROUP_V1: >-
        cluster_database_cost kaleido_real_nodes kubernetes_campaign kubernetes_exec kubernetes_jobs kubernetes_runs
        kubernetes_setup nomad_campaign nomad_runs nomad_schedules nomad_setup places resume_nomad
      NEED_UPSTREAM_FILES: >-
        bitte_first_start coophive_real_programs crib_real_nodes crib_upstream devspace_real teranode_real_node teranode_real_operator
    steps:
      - *checkout
      - uses: ./.github/actions/prepare
        with:
          # A shard installs only its own tools, so it must not save them as the complete set.
          tools: ${{ needs.tools.result == 'success' && 'all' || 'incomplete' }}
      - uses: actions/cache/restore@v5
        with: *compiler-cache
      # All shards of a workflow run, and their re-runs, have the same seed.
      - name: Run a shard of the campaign
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
        run: >-
          env -i --default-signal HOME=/root LANG=C.UTF-8 PATH="$PATH" RUNBOOK_SEED=$((GITHUB_RUN_ID % 999999998 + 2))
          sh tests/real/run.sh --shard "$SHARD" --no-skips --except "$NEED_CGROUP_V1 $NEED_UPSTREAM_FILES"

  packages:
    if: github.ref_type == 'tag'
    needs: test
    strategy: &architectures
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    container: debian:12 # a later release would need a later glibc
    steps:
      - name: Install Git
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Build the program
        run: sh engine/packages/build.sh
      - name: Build the packages
        run: sh engine/packages/release.sh package "$GITHUB_REF_NAME" packages
      - uses: actions/upload-artifact@v6
        with:
          name: packages-${{ runner.arch }}
          path: packages
          if-no-files-found: error

  verify:
    needs: packages
    strategy: *architectures
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - *checkout
      - uses: actions/download-artifact@v7
        with:
          name: packages-${{ runner.arch }}
          path: packages
      - name: Install and run the packages
        run: sh engine/packages/release.sh verify "$GITHUB_REF_NAME" packages ubuntu:22.04 rockylinux:9 debian:13
      - uses: actions/upload-artifact@v6
        with:
          name: verified-${{ runner.arch }}
          path: packages
          if-no-files-found: error

  release:
    needs: [verify, campaign]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - *checkout
      - uses: actions/download-artifact@v7
        with:
          pattern: verified-*
          merge-multiple: true
          path: packages
      - name: Publish the packages and the image
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          sh engine/packages/release.sh publish "$GITHUB_REF_NAME" packages "ghcr.io/${GITHUB_REPOSITORY,,}" "github:$GITHUB_REPOSITORY"
