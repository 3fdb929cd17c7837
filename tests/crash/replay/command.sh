#!/bin/sh
# A command of a generated recipe: sh command.sh POINT SCRIPT [VALUE]. The script runs in data/, and VALUE is its $3.
# The file faults/POINT.before or faults/POINT.after holds a fault, and the number of calls to let pass first.

inject() {
  [ -s "../faults/$1" ] || return 0
  read -r kind passes <"../faults/$1"
  if [ "$passes" -gt 0 ]; then
    echo "$kind $((passes - 1))" >"../faults/$1"
    return 0
  fi
  : >"../faults/$1"
  echo "$1" >>../injected
  case $kind in
    kill) kill -KILL "$PPID" ;;
    interrupt) kill -INT "$PPID" && exec sleep 600 ;;
  esac
  exit 1
}

cd data || exit
# `unapplied` is not empty if the last once command has not had its side effect.
case $1 in once*) echo "$1" >../unapplied ;; esac
inject "$1.before"
eval "$2" || exit
case $1 in once*) : >../unapplied ;; esac
inject "$1.after"
