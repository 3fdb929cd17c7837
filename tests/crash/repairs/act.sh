# The recipes' command: makes the side effect $effect, and prints the ID of this execution.
# The file fault.$effect makes the next execution fail, or kill runbook, before or after its side effect.
# shellcheck shell=sh disable=SC2154  # the command sets $effect

fault=
if [ -s "$LEDGER/fault.$effect" ]; then
  read -r fault <"$LEDGER/fault.$effect"
  : >"$LEDGER/fault.$effect"
fi

case $fault in *-before) ;; *) echo "act $effect $$" >>"$LEDGER/ledger" ;; esac

case $fault in
  failed-*) exit 1 ;;
  killed-*) kill -9 "$PPID" $$ ;;
esac
printf %s $$
