# shellcheck shell=sh
# Functions for the demo scripts. README.md describes the environment that `runbook demo` prepares for them.
set -eu

bold='' cyan='' green='' red='' plain=''
if [ -t 1 ] && [ -z "${NO_COLOR:-}" ] && [ "${TERM:-dumb}" != dumb ]; then
  bold=$(printf '\033[1m') cyan=$(printf '\033[1;36m') green=$(printf '\033[32m') red=$(printf '\033[31m')
  plain=$(printf '\033[0m')
fi
sections=0
after_heading=''
failed_checks=0

# wrap FIRST REST TEXT: prints TEXT in 80 columns, with the prefix FIRST on the first line and REST on the others.
wrap() {
  printf '%s\n' "$3" | tr -s ' \n' ' ' | fold -s -w $((80 - ${#1})) | {
    prefix=$1
    while IFS= read -r line || [ -n "$line" ]; do
      printf '%s%s\n' "$prefix" "${line% }"
      prefix=$2
    done
  }
}

# intro TITLE REAL MOCKED: the first output of every demo.
intro() {
  printf '%s%s%s\n' "$bold" "$1" "$plain"
  wrap '  Real:     ' '            ' "$2"
  wrap '  Mocked:   ' '            ' "$3"
  wrap '  Isolated: ' '            ' 'it runs in a temporary directory, without your credentials.'
}

# start_web_ui: with --web, starts the server and opens its page. It inherits the secrets that the demo has exported.
start_web_ui() {
  [ -n "${DEMO_BROWSER:-}" ] || return 0
  [ ! -S .runbook/mocks ] || set -- --mocks
  runbook serve --listen 0 "$@" </dev/null >"$DEMO_SCRATCH/url" 2>"$DEMO_SCRATCH/serve.log" &
  until [ -s "$DEMO_SCRATCH/url" ]; do
    kill -0 $! 2>/dev/null || abort "$(cat "$DEMO_SCRATCH/serve.log")"
    sleep 0.05
  done
  say 'Follow the demo in your browser:'
  tee "$DEMO_BROWSER" <"$DEMO_SCRATCH/url"
}

# section TITLE: a numbered heading.
section() {
  [ "$sections" != 0 ] || start_web_ui
  sections=$((sections + 1))
  printf '\n%s== %s. %s%s\n' "$bold" "$sections" "$1" "$plain"
  after_heading=1
}

# paragraph: separates what follows with an empty line, except from a heading.
paragraph() {
  [ -n "$after_heading" ] || echo
  after_heading=''
}

# say TEXT: a paragraph of commentary, marked like a shell comment to set it apart from the output of commands.
say() {
  paragraph
  wrap '# ' '# ' "$*"
}

# excerpt FILE FIRST LAST: prints the lines of a recipe's file from the one that starts with FIRST to the next one that
# starts with LAST, with their numbers.
excerpt() {
  printf '  %s%s%s\n' "$bold" "$1" "$plain"
  awk -v first="$2" -v last="$3" '
    index($0, first) == 1 { started = 1 }
    started { printf "  %3d  %s\n", NR, $0 }
    started && index($0, last) == 1 { ended = 1; exit }
    END { exit !ended }' "$1" || abort "$1 has no lines from \"$2\" to \"$3\"."
}

# show COMMAND_LINE: prints a command without running it.
show() {
  paragraph
  printf '%s$ %s%s\n' "$cyan" "$*" "$plain"
}

# quoted ARGUMENT…: prints the arguments as they would be typed in a shell, continuing long lines before an option.
quoted() {
  separator='' column=2 whole="$*"
  for argument in "$@"; do
    case $argument in
      '' | *[!A-Za-z0-9_@%+=:,./-]*) argument="'$(printf '%s' "$argument" | sed "s/'/'\\\\''/g")'" ;;
    esac
    if [ "${#whole}" -gt 76 ] && [ "$column" -gt 40 ] && [ "${argument#-}" != "$argument" ]; then
      printf ' \\\n   '
      column=3
    fi
    column=$((column + 1 + ${#argument}))
    printf '%s%s' "$separator" "$argument"
    separator=' '
  done
}

# abort MESSAGE: ends the demo as failed.
abort() {
  printf '\n%sThe demo cannot continue: %s%s\n' "$red" "$*" "$plain"
  exit 1
}

# run_expecting CODE COMMAND…: prints the command and runs it. Any other exit code aborts the demo.
run_expecting() {
  expected=$1
  shift
  show "$(quoted "$@")"
  status=0
  "$@" || status=$?
  [ "$status" = "$expected" ] || abort "the command exited with code $status instead of $expected."
}

# run COMMAND…: prints the command and runs it. It must succeed.
run() { run_expecting 0 "$@"; }

# pause [NEXT [EXAMPLES]]: at a terminal, runs the user's commands in the demo's environment until an empty line.
pause() {
  [ -n "$DEMO_INTERACTIVE" ] || return 0
  if [ "${1:-resume}" = resume ] || [ $# = 2 ]; then
    say "Press Enter to ${1:-resume}, or first type commands to look around, such as
      ${2:-\"runbook status\", \"runbook runs\" or \"ls\"}. Ctrl-C ends the demo."
  else
    say "Press Enter to $1."
  fi
  while printf '%sdemo$ %s' "$cyan" "$plain" && IFS= read -r typed; do
    case $typed in
      '' | exit)
        # A session that was started in the browser must end first.
        while [ -e "$DEMO_SCRATCH/url" ] && runbook runs --output json 2>/dev/null | grep -q '"state":"running"'; do
          sleep 0.2
        done
        return 0
        ;;
      cd | 'cd '* | 'export '* | help)
        say 'Each line runs in a new shell, in the directory of the demo. To look elsewhere, use a path: ls -R recipes'
        ;;
      *) sh -c "$typed" || : ;;
    esac
  done
  echo
}

# in_helpers COMMAND…: runs a command in the demo's second project, $DEMO_SCRATCH/helpers, whose runs the user does
# not see. Its stderr is shown only if it fails. It gets no terminal, whose settings it would reset when it exits.
in_helpers() {
  helper_log=$(mktemp)
  status=0
  (cd "$DEMO_SCRATCH/helpers" && exec setsid -w "$@" </dev/null 2>"$helper_log") || status=$?
  [ "$status" != 0 ] || return 0
  tail -n 25 "$helper_log" >&2
  [ "$status" != 40 ] || exit 40 # a prerequisite is missing
  abort "$(quoted "$@") failed." >&2
}

# helper RECIPE [ARGUMENT]…: runs one of the demo's own recipes there, and prints its outputs as "name: value" lines.
helper() { in_helpers runbook run "$@" --fresh --output plain; }

# field NAME OUTPUTS: prints one value from the outputs of a helper.
field() { printf '%s\n' "$2" | sed -n "s/^$1: //p"; }

# check DESCRIPTION EXPECTED ACTUAL: one line of the closing check.
check() {
  after_heading=''
  if [ "$2" = "$3" ]; then
    printf '  %sok%s      %s: %s\n' "$green" "$plain" "$1" "$3"
  else
    printf '  %sFAILED%s  %s: %s, expected %s\n' "$red" "$plain" "$1" "$3" "$2"
    failed_checks=$((failed_checks + 1))
  fi
}

# finish CONCLUSION: the last call of every demo. Exits with 1 if a check failed.
finish() {
  [ "$failed_checks" = 0 ] || exit 1
  echo
  wrap '' '' "Demo passed. $*"
  [ ! -e "$DEMO_SCRATCH/url" ] || pause 'stop the web UI'
  printf '\nTo write your own recipe, start with: %srunbook new hello.lua%s\n' "$cyan" "$plain"
}
