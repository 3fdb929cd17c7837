-- The script that runs every command on a host. Each session installs it in a private directory of its own, next to
-- `boot` (the host's boot id) and the records of its commands. A record is a path prefix, "SESSION/3.", for:
--   process   pid, start time and boot id of the process that runs the command; "void" if it must never start
--   out, err  its output, if run_recorded has started it
--   exit      its exit status, once it has ended
-- SESSION/STEP.step names the latest record of a step. Runs of earlier versions have the prefix "STEP/".
-- A successful command must cost few processes, so that path uses shell built-ins wherever it can.
return [==[
# Installed by runbook, which removes it when its session ends.
#   call hello REUSED
#   call run EFFECT text|kept|streamed|internal RECORD STEP SETTLED SUDO LIMIT any|STATUSES no|yes|pipe|LINES
#     CWD COMMAND...
#   call ask RECORD [streamed]
#   call fetch RECORD
#   call serve
set -u
session=$PWD/${0%/*} verb=$1 end=runbook-end
state=${session%/*}
shift
{ read -r boot </proc/sys/kernel/random/boot_id; } 2>/dev/null || boot=-

say() { printf 'runbook: %s\n' "$*" >&2; }
# After status 127, a step does not retry.
reject() {
  say "did not begin: $2"
  exit "$1"
}
# The client drops whatever the login printed before this. If the client is gone, the script ends here.
begin_output() {
  echo runbook-output || exit 255
  echo runbook-output >&2
}

# inspect PID: sets pid, activity and started (pids are reused). Fails if the process has ended.
inspect() {
  pid=0 started=-
  { read -r stat <"/proc/$1/stat"; } 2>/dev/null || return
  pid=${stat%% *}
  # shellcheck disable=SC2086  # numbers, to be split
  set -- ${stat##*) }
  activity=$1 started=${20}
  [ "$1" != Z ]
}
# is_running RECORD: also sets its_pid and its_boot.
is_running() {
  its_pid='' its_boot=''
  { read -r its_pid its_start its_boot _ <"${1}process"; } 2>/dev/null &&
    [ "$its_boot" = "$boot" ] && inspect "$its_pid" && [ "$started" = "$its_start" ]
}
since() { date -u -r "${1}process" +%Y-%m-%dT%H:%M:%SZ; }
register() {
  inspect self
  echo "$pid $started $boot" >"${record}process" && echo "$record" >"$session/$step.step"
}
# claim TEXT: the command and the probe race to create this file, so a command reported as not begun never starts.
claim() {
  set -C
  { printf %s "$1" >"${record}process"; } 2>/dev/null
  lost=$?
  set +C
  return "$lost"
}
discard_output() {
  [ ! -s "${1}out" ] || true >"${1}out"
  [ ! -s "${1}err" ] || true >"${1}err"
}

# An earlier command of the same step may have outlived its connection. Its outcome is in the journal by now.
await_predecessor() {
  waited=0
  while [ ! -s "${1}exit" ] && is_running "$1"; do
    if [ "$effect" = once ] || [ "$waited" -ge 900 ]; then
      reject 1 "an earlier command of this step still runs: process $its_pid, since $(since "$1")"
    fi
    [ $((waited % 30)) != 0 ] || say "waiting for process $its_pid, an earlier command of this step"
    sleep 1
    waited=$((waited + 1))
  done
  discard_output "$1"
}

# receive_lines COUNT: a short text needs no process and no file.
receive_lines() {
  text='' separator='' missing=$1
  while [ "$missing" != 0 ]; do
    IFS= read -r line || reject 1 'its input did not arrive completely'
    text=$text$separator$line missing=$((missing - 1)) separator='
'
  done
  exec 4<<END
$text
END
}

# Opens descriptor 4 on the command's input. A lost connection looks like the end of the input, hence the last line.
receive_input() {
  case $input_kind in
    no) exec 4</dev/null; return ;;
    [0-9]*) receive_lines "$input_kind"; return ;;
  esac
  input=$session/input.$$ extra=$((${#end} + 1))
  trap 'rm -f "$input" "$input.whole"' EXIT
  cat >"$input" || reject 1 "cannot write to $session"
  [ "$(tail -c "$extra" "$input")" = "$end" ] || reject 1 'its input did not arrive completely'
  truncate -s "-$extra" "$input" 2>/dev/null || # not in busybox
    { head -c "$(($(wc -c <"$input") - extra))" "$input" >"$input.whole" && mv "$input.whole" "$input"; } ||
    reject 1 "cannot write to $session"
  exec 4<"$input"
  rm -f "$input" # it may contain secrets
  trap - EXIT
}

# sudo reads its password, if it wants one, from the command's input; the inner shell skips it otherwise.
execute() {
  if [ "$input_kind" = pipe ]; then # opening /dev/stdin would rewind a file to the variables at its start
    input_kind=yes
    cat | execute "$@"
    return
  fi
  case $sudo in
    no) (exec "$@") ;; # a program, not one of these functions
    yes) sudo -n -- "$@" ;;
    *)
      # shellcheck disable=SC2016  # for the inner shell
      { printf '%s\n%s\n' "$password" "$end"; cat; } | sudo -S -p '' -- \
        sh -c 'while IFS= read -r line && [ "$line" != "$0" ]; do :; done; exec "$@"' "$end" "$@"
      ;;
  esac
}

# await_reader PID: once the command has ended, a reader sleeps only if a daemon keeps its empty pipe open.
await_reader() {
  idle=0 pause=0.005
  while inspect "$1"; do
    [ "$activity" != S ] || idle=$((idle + 1))
    [ "$idle" -lt 10 ] || return 0
    sleep "$pause"
    pause=0.05
  done
  wait "$1"
}

# Sets status, and fails if the output is incomplete. The command gets pipes, as with plain ssh: it would truncate a
# file by opening /dev/stdout or /dev/stderr. Only streamed data is worth waiting for a background process.
record_output() {
  if ! mkfifo "${record}out.pipe" "${record}err.pipe" 2>/dev/null; then # not on every file system
    status=$({ {
      execute "$@" 3>&-
      echo $? >&3
    } | cat >>"${record}out"; } 3>&1) && [ -n "$status" ]
    return
  fi
  cat <"${record}out.pipe" >>"${record}out" &
  out_reader=$!
  cat <"${record}err.pipe" >>"${record}err" &
  err_reader=$!
  execute "$@" >"${record}out.pipe" 2>"${record}err.pipe"
  status=$?
  rm -f "${record}out.pipe" "${record}err.pipe"
  if [ "$kind" = streamed ]; then wait "$out_reader"; else await_reader "$out_reader"; fi && await_reader "$err_reader"
}

# Runs in the background, detached from the connection.
supervise() {
  register || exit 3
  if record_output "$@" 2>>"${record}err"; then
    echo "$status" >"${record}exit"
  else
    mv "${record}out" "${record}incomplete" && true >"${record}incomplete" # frees a full disk
  fi
  # shellcheck disable=SC3013  # dash and busybox have -ef
  [ ! "/proc/$$/fd/6" -ef "${record}err" ] || kill -USR1 $$ # unless another process has this pid by now
  exit 0
}

is_accepted() {
  case ,$accepted, in ,any, | *,"$1",*) return 0 ;; esac
  return 1
}

forward_output() {
  [ ! -s "${record}out" ] || cat <&5 || exit 255
  [ ! -s "${record}err" ] || cat <&6 >&2 || exit 255
}

# Exit status 255 looks like a lost connection, so the client asks for the record.
claim_once() {
  if { read -r status <"${record}exit"; } 2>/dev/null && ! is_accepted "$status"; then
    rm -f "${record}exit" "${record}process" # an idempotent step retries the call that failed
  fi
  if ! claim ''; then
    [ -e "${record}process" ] || reject 1 "cannot write to $session"
    exit 255
  fi
}

# Sets status. The output goes through files, so that a daemon does not keep the connection busy.
run_recorded() {
  { true >"${record}out" && true >"${record}err"; } || reject 1 "cannot write to $session"
  trap : USR1 # ends the wait for sleep
  exec 5<"${record}out" 6<"${record}err"
  supervise "$@" <&4 4<&- 5<&- 6<&- >/dev/null 2>&1 &
  supervisor=$!
  while [ ! -s "${record}exit" ] && kill -0 "$supervisor" 2>/dev/null; do
    sleep 0.25 >/dev/null 2>&1 4<&- &
    [ -s "${record}exit" ] || wait $! # the signal may have arrived during the fork
    [ -s "${record}exit" ] || forward_output
  done
  wait "$supervisor"
  status=$?
  [ "$status" != 3 ] || reject 1 "cannot write to $session"
  [ "$status" -le 128 ] || wait "$supervisor" # the signal interrupted the first wait
  forward_output
  if ! { read -r status <"${record}exit"; } 2>/dev/null; then
    [ "$effect" != once ] || exit 255
    say "the command was killed, or the host could not store its output in $state"
    exit 1
  fi
}

run() {
  effect=$1 kind=$2 record=$state/$3 step=$4 settled=$5 sudo=$6 limit=$7 accepted=$8 input_kind=$9
  shift 9
  for word; do # the client escapes the characters that login shells disagree about
    case $word in *\\*) word=$(printf '%b.' "$word") word=${word%.} ;; esac
    set -- "$@" "$word"
    shift
  done
  directory=$1
  shift
  [ "$sudo" != password ] || IFS= read -r password
  receive_input
  if [ "$effect" != read ]; then
    for name in $settled; do discard_output "$state/$name"; done
    await_predecessor "$state/$step/"
    for file in "$state"/*/"$step.step"; do
      if { read -r earlier <"$file"; } 2>/dev/null; then await_predecessor "$earlier"; fi
    done
  fi
  [ "$sudo" = no ] || command -v sudo >/dev/null || reject 127 'there is no sudo'
  if [ "$sudo" = password ] && ! printf '%s\n' "$password" | sudo -k -S -p '' -- true 2>/dev/null; then
    reject 127 'sudo refuses the password'
  fi
  if [ -n "$directory" ]; then # entered after sudo, because it may be private
    case $directory in /*) ;; *) directory=./$directory ;; esac
    # shellcheck disable=SC2016  # for the inner shell
    enter='cd "$1" && shift && exec "$@"'
    (execute sh -c "$enter" sh "$directory" true </dev/null) || reject 1 "cannot enter the directory ${directory#./}"
    set -- sh -c "$enter" sh "$directory" "$@"
  fi
  [ "$limit" = - ] || set -- timeout -k 10 "$limit" "$@"
  begin_output
  if [ "$effect" = once ]; then
    claim_once
    run_recorded "$@"
  elif [ "$effect $kind" = 'idempotent text' ]; then
    run_recorded "$@"
    discard_output "$record"
  else
    [ "$effect" = read ] || register || reject 1 "cannot write to $session"
    execute "$@" <&4 4<&-
    status=$?
  fi
  if [ "$status" != 0 ]; then
    say "exit status $status"
    is_accepted "$status" || exit $((status == 255 ? 254 : status)) # 255 is ssh's own
  fi
  # shellcheck disable=SC3013  # dash and busybox have -nt
  if [ ! -e "$session/call" ] || { [ -e /etc/group ] && [ ! "$session/call" -nt /etc/group ]; }; then
    say 'the next command checks the login again'
  fi
}

# A missing claim proves that a command never began only if the directory that would hold it has survived. Claims are
# not synced to disk, so that excludes a restart. Earlier versions wrote no `boot`.
ask() {
  record=$state/$1
  begin_output
  case $1 in
    */) first_boot=$boot ;;
    *) { read -r first_boot <"${record%/*}/boot"; } 2>/dev/null || first_boot= ;;
  esac
  if [ "$first_boot" = "$boot" ] && claim void; then
    say 'not begun'
    return
  fi
  [ ! -e "${record}process" ] || [ -s "${record}process" ] || sleep 1 # it is starting
  if is_running "$record" && [ ! -s "${record}exit" ]; then
    say "runs as process $its_pid since $(since "$record")"
  elif [ -s "${record}exit" ] && [ -e "${record}out" ]; then # only now: it may have ended since the line before
    if [ "${2:-}" = streamed ] && [ "$its_boot" != "$boot" ]; then
      say 'the host has restarted since the command ended, and may have lost part of its output'
      return
    fi
    say "exit status $(cat "${record}exit")"
    [ "${2:-}" = streamed ] || cat "${record}out"
    cat "${record}err" >&2
  elif [ -e "${record}incomplete" ]; then
    say "the host could not store its output in $state (is the disk full?)"
  elif [ "$its_pid" = void ]; then
    say 'not begun'
  elif [ "${its_boot:-${first_boot:-$boot}}" != "$boot" ]; then
    say 'the host restarted before it recorded an exit status'
  elif [ ! -e "${record}process" ] || [ -s "${record}exit" ]; then
    say 'the host has lost its record'
  else
    say 'it was killed before it recorded an exit status'
  fi
}

fetch() {
  begin_output
  cat "$state/${1}out" || exit 1
}

# A shared connection keeps the groups that the user had when it logged in.
has_new_groups() {
  current=" $(id -G) "
  for group in $(id -G -- "${USER:-}" 2>/dev/null); do
    case $current in *" $group "*) ;; *) return 0 ;; esac
  done
  return 1
}

hello() {
  echo "$boot" >"$session/boot" || reject 1 "cannot write to $session"
  begin_output
  if [ "$1" = yes ] && has_new_groups; then echo 'new groups'; fi
  set -- "$state"/*/
  [ $# = 1 ] || find "$state" -mindepth 1 -maxdepth 1 -type d -mtime +30 -exec rm -rf {} + 2>/dev/null
}

# As in sshd, each request has its own session and a new login shell, which sees changes to .bashrc.
start_request() {
  exec ${setsid:+"$setsid"} "$login_shell" -c "$request" <&4 4<&-
}

# Sets status. The request gets its own pipes, so that its daemons cannot write into a later reply.
relay_request() {
  {
    status=$({ { {
      (start_request 2>&1 >&5 3>&- 5>&- 6>&-)
      echo $? >&6
    } | cat >&2; } 5>&1 | cat >&3; } 6>&1)
  } 3>&1
}

# Runs requests until the client disconnects. modules/process/channel.h describes the protocol.
serve() {
  setsid=$(command -v setsid) login_shell=${SHELL:-}
  [ -x "$login_shell" ] || login_shell='sh'
  unset SHLVL # a nested bash would skip .bashrc
  while read -r reply_token line_count && IFS= read -r request; do
    if [ "$line_count" = 0 ]; then exec 4</dev/null; else receive_lines "$line_count"; fi
    case ${request#*/call } in
      'run read internal '* | 'run idempotent internal '* | 'exec rm '*) # the module's own commands start no daemons
        (eval "$request") <&4 4<&-
        status=$?
        ;;
      'run read '* | 'run idempotent kept '* | 'run idempotent streamed '*) relay_request ;;
      *) # run_recorded has its own pipes
        (start_request)
        status=$?
        ;;
    esac
    echo "$reply_token $status"
    echo "$reply_token $status" >&2
  done
}

"$verb" "$@"
exit 0
]==]
