name: Prepare the test container
description: Installs the prerequisites of the test scripts, and restores the tools of tests/real/setup.sh.

inputs:
  tools:
    description: The name of the cached set of tools. The first job that succeeds without this cache saves it.
    required: true

runs:
  using: composite
  steps:
    - name: Configure the container
      shell: bash
      run: |
        # The checkout belongs to the runner's user.
        git config --system --add safe.directory '*'
        # actions/cache falls back to the slower gzip without zstd.
        apt-get update -qq && apt-get install -y -qq --no-install-recommends zstd
        # All caches of a repository share 10 GB.
        echo 'max_size = 1G' >/etc/ccache.conf
        # The sanitizers of Clang 14 crash with more address randomization.
        echo 28 >/proc/sys/vm/mmap_rnd_bits
        # Nested containers need the controllers of cgroup v2, which a group can delegate only if it has no processes.
        mkdir /sys/fs/cgroup/job
        mapfile -t processes </sys/fs/cgroup/cgroup.procs
        for pid in "${processes[@]}"; do echo "$pid" >/sys/fs/cgroup/job/cgroup.procs || [ ! -d "/proc/$pid" ]; done
        sed -E 's/\w+/+&/g' /sys/fs/cgroup/cgroup.controllers >/sys/fs/cgroup/cgroup.subtree_control
    - uses: actions/setup-node@v6
      with:
        node-version: 20
    - uses: mamba-org/setup-micromamba@v3
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
        generate-run-shell: false
        post-cleanup: none
    # There are no restore-keys, because setup.sh does not check the version of every installed tool.
    - uses: actions/cache@v5
      with:
        path: |
          /root/.cache/runbook
          /root/.cache/runbook-real
        key: >-
          tools-${{ inputs.tools }}-${{ hashFiles('tests/real/setup.sh', 'tests/real/conda*', 'tests/real/parts.txt',
          'tests/real/released.sh', 'tests/real/tool_sets.sh', 'tests/real/tools/*', 'tests/real/**/package.json',
          'tests/fakes/bitte/provider/*', 'examples/demo/**/package.json') }}
