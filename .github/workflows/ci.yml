name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ['v*']

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    container:
      image: golang:1-bookworm # Debian 12 with Go and Git
      # The tests create namespaces and mounts, and need an init process that reaps orphans.
      options: --privileged --init
      # Their Docker daemons cannot keep data on the container's overlay filesystem.
      volumes: ['temporary:/tmp']
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the upgrade tests build released commits
          persist-credentials: false
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
          post-cleanup: none
      # The environment is cleared because runbook changes its output when GitHub's variables are set.
      - name: Run the tests
        env:
          RUNBOOK_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: env -i --default-signal HOME=/root LANG=C.UTF-8 PATH="$PATH" RUNBOOK_BASE="$RUNBOOK_BASE" .ci/run

  packages:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container: debian:12 # the packages require the glibc version that they are built with
    steps:
      - name: Install Git
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Build the program
        run: |
          sh examples/setup.sh build packages
          cmake -S . -B build -G Ninja -DRUNBOOK_UNITY=ON
          cmake --build build --target runbook
      - name: Check that the tag matches the version
        run: |
          version=$(build/runbook version)
          if [ "$GITHUB_REF_NAME" != "v${version#runbook }" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but the program is $version."
            exit 1
          fi
      - name: Build the packages
        run: cpack --config build/CPackConfig.cmake -B build/packages
      - uses: actions/upload-artifact@v4
        with:
          name: runbook-${{ github.ref_name }}
          path: |
            build/packages/*.deb
            build/packages/*.tar.gz
          if-no-files-found: error
