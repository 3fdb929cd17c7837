#!/bin/sh
# Waits until something listens there: wait.sh HOST PORT [SECONDS TO WAIT AFTER THAT]
until nc -w 1 "$1" "$2" -e true 2>/dev/null; do sleep 1; done
sleep "${3:-0}"
