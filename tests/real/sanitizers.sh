# shellcheck shell=sh
# Sourced by parts.sh: the parts that need a build with sanitizers.

# configure DIRECTORY OPTION…: without optimisation, which would double the time of the build.
configure() {
  directory=$1
  shift
  cmake -S . -B "$directory" -G Ninja -DCMAKE_BUILD_TYPE=RelWithDebInfo -DRUNBOOK_UNITY=ON -DRUNBOOK_WERROR=ON \
    -DCMAKE_CXX_COMPILER=clang++-14 -DCMAKE_CXX_FLAGS_RELWITHDEBINFO='-O0 -g1' "$@" >/dev/null
}

# One build serves the tests and the fuzzers.
sanitized=build/sanitized
configure_sanitized() { configure "$sanitized" -DRUNBOOK_FUZZ=ON -DRUNBOOK_SANITIZE=address,undefined; }

# targets PATTERN: the targets of the sanitized build whose whole name matches.
targets() { cmake --build "$sanitized" --target help | sed -n 's/: phony$//p' | grep -xE "$1"; }

# These cases measure memory, or compute deliberately slow hashes, which take minutes with sanitizers.
unsanitized='costs no more memory|A long reason|[Kk]eystore.* password|password opens a keystore|A key (is never written|that was made)'
unsanitized="$unsanitized|/eth/.*: The examples of the pure|while a keystore is opened"

# sanitize PATTERN: runs a sample of the test programs test_PATTERN with AddressSanitizer and UndefinedBehaviorSanitizer.
sanitize() {
  configure_sanitized || return
  programs=$(targets "test_($1)" | sample | paste -s -d ' ' -)
  printf 'with sanitizers: %s\n' "$programs"
  # shellcheck disable=SC2086  # one word per target
  [ -n "$programs" ] && cmake --build "$sanitized" --target $programs || return
  run_suite "$sanitized" -j3 -C slow -L "^($(printf '%s' "$programs" | tr ' ' '|'))\$" -E "$unsanitized"
}

prove_sanitizers() { sanitize 'journal|step|store'; }
prove_sanitizers_engine() { sanitize 'base|io|lua|recipe|service|view'; }
prove_sanitizers_modules() { sanitize 'modules|modules_eth|modules_kubectl|modules_terraform'; }

# Each start of the sanitized runbook is slow, so this takes only the files of test_cli that execute and recover runs.
prove_sanitizers_commands() {
  sanitize cluster && cmake --build "$sanitized" --target test_cli &&
    "$sanitized/tests/engine/cli/test_cli" --filenames-as-tags \
      '[#test_session],[#test_cut_off],[#test_mark],[#test_renamed],[#test_rewind],[#test_ending]'
}

# ThreadSanitizer on the code that starts threads: the journal's writer, the renewal of leases and the web server.
prove_threads() {
  configure build/tsan -DRUNBOOK_SANITIZE=thread &&
    cmake --build build/tsan --target runbook test_journal test_store &&
    run_suite build/tsan -j2 -C full -R '^tests/engine/(journal/.*\.cc:|web/)' &&
    RUNBOOK_BINARY=$PWD/build/tsan/runbook node --test tests/engine/store/postgres/contract_test.mjs
}

prove_fuzzing() {
  configure_sanitized || return
  fuzzers=$(targets 'fuzz_[a-z_]*') || return
  # shellcheck disable=SC2086  # one word per target
  cmake --build "$sanitized" --target $fuzzers || return
  # Rounded up, because 0 seconds means no limit.
  RUNBOOK_FUZZ_SECONDS=$(((${RUNBOOK_FUZZ_SECONDS:-30} * RUNBOOK_SHARE + 99) / 100))
  export RUNBOOK_FUZZ_SECONDS
  printf '%s\n' "$fuzzers" | xargs -P 3 -n 1 sh tests/real/fuzz_one.sh
}
