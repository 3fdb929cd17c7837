-- The shell scripts of the systemd module. They are the same on this machine and on a remote host.
-- Arguments: the unit, --system or --user, and then those of the script.
-- Output: NAME=VALUE lines, with the unit's properties and any number of Warning= lines.
-- Exit status: 3 if the unit is invalid, 4 if it is not running, 5 if an interrupted start has an unknown outcome.
local scripts = ...
local REPLACE = require('runbook.ssh.file_scripts').REPLACE

-- `ctl` maps systemctl's own failures to 1, because its statuses overlap with ours. The message id is that of a
-- successful start job (SD_MESSAGE_UNIT_STARTED).
local COMMON = [[set -eu; umask 022
unit=$1 scope=$2
if [ "$scope" = --user ]; then
  export XDG_RUNTIME_DIR="${XDG_RUNTIME_DIR:-/run/user/$(id -u)}"
  folder=${XDG_CONFIG_HOME:-$HOME/.config}/systemd/user marks=$XDG_RUNTIME_DIR
else
  folder=/etc/systemd/system marks=/run
fi
ctl() { systemctl "$scope" "$@" || return $(($? > 128 ? $? : 1)); }
show() { ctl show --value --property="$1" -- "$unit"; }
describe() {
  asked=LoadState,ActiveState,SubState,UnitFileState,Result,NRestarts,MainPID,ExecMainStatus
  ctl show --property="$asked,ActiveEnterTimestamp,InvocationID,Job" -- "$unit"
}
journal() { journalctl "$scope" --unit="$unit" --no-pager --quiet "$@"; }
starts_since() { journal --since="@$1" --output=cat MESSAGE_ID=39f53479d3a045ac8e11786248231fbf; }
is_meant_to_exit() { [ "$(show Type)" = oneshot ] && [ "$(show RemainAfterExit)" = no ]; }
warn() { printf 'Warning=%s\n' "$*"; }
]]

-- systemd reports most services as started once their process exists, so `is_steady` waits a second. Its argument is
-- "late" if the start may be long ago. A start does not always reset NRestarts, so only an increase counts.
-- ConditionResult cannot be used: it is also "no" for a unit that has exited and was unloaded.
local HEALTH = [[has_unmet_condition() {
  settings=$(ctl cat -- "$unit") || exit
  printf '%s\n' "$settings" | grep -q '^ *ExecCondition *=' && return
  printf '%s\n' "$settings" | grep -q '^ *Condition' || return
  ! systemd-analyze "$scope" condition --unit="$unit" >/dev/null 2>&1
}
may_be_stopped() {
  triggers=$(show TriggeredBy)
  if [ -n "$triggers" ]; then reason="it is started by $triggers"
  elif [ "$state" != inactive ]; then return 1
  elif has_unmet_condition; then reason='its start condition is not met'
  elif [ "$(show Restart) $(show UnitFileState)" = 'no static' ]; then
    reason='it has exited with status 0. If that is intended, set Type=oneshot'
  elif [ "$1" = late ]; then reason='it was restarted, and has since exited or been stopped'
  else return 1
  fi
  warn "$unit is not running: $reason"
}
is_steady() {
  restarts=$(show NRestarts) || exit
  sleep 1
  state=$(show ActiveState) && result=$(show Result) || exit
  [ "${result:-success}" = success ] || [ "$result" = exec-condition ] || return
  [ "${unit%.service}" != "$unit" ] || return 0
  [ "$(show NRestarts)" -le "$restarts" ] || return
  [ "$state" = active ] || [ "$state" = reloading ] || is_meant_to_exit || may_be_stopped "$1"
}
not_running() {
  journal --lines=20 --output=cat >&2 || :
  exit 4
}
check_lingering() {
  [ "$scope" = --user ] || return 0
  user=$(id -un) || user=$(id -u)
  [ -e "/var/lib/systemd/linger/$user" ] || [ "$(show ActiveState)" != active ] ||
    warn "$unit stops when the last session of $user ends. To keep it running, run: loginctl enable-linger $user"
}
]]

-- `launch start` or `launch restart`. reset-failed clears the start limit, and fails for a unit that is not loaded.
-- systemctl prints "Failed to" if it could not queue the job; the unit is then unchanged.
local LAUNCH = [[launch() {
  ctl reset-failed -- "$unit" 2>/dev/null || :
  status=0
  message=$(ctl "$1" -- "$unit" 2>&1) || status=$?
  [ -z "$message" ] || printf '%s\n' "$message" >&2
  case $status:$message in
    0:*) is_steady now || not_running ;;
    1:*'Failed to '*) exit 1 ;;
    1:*) not_running ;;
    *) exit "$status" ;;
  esac
}
]]

-- With --recursive-errors=no, systemd-analyze fails for any warning. That catches typos, which systemd would ignore,
-- but also deprecated settings. It checks a template as the instance "i", whose program need not exist.
local VERIFY = [[verify() {
  strict= harmless='deprecated|obsolete|please use|Support for .* removed|legacy directory|Special user .* configured'
  if systemd-analyze --help | grep -q recursive-errors; then strict=--recursive-errors=no; fi
  case $unit in
    *@.*) if grep -q '^Exec.*%[iIf]' "$1"; then harmless="$harmless|is not executable"; fi ;;
  esac
  status=0
  systemd-analyze "$scope" --man=no $strict verify "$1" >"$1.log" 2>&1 || status=$?
  cat "$1.log" >&2
  [ "$status" = 0 ] || { [ -s "$1.log" ] && ! grep -Eqv "$harmless" "$1.log"; }
}
]]

-- The decisions that systemd.unit shares with its preview. The new unit is the input. Two marker files outlive an
-- interruption: $mark exists until the changed unit has started, and $install_mark until it has been enabled again.
-- A job is a service that is not active, and that a timer starts. The timer is usually installed after it, so a oneshot
-- service without [Install] is a job too.
local DECISIONS = [[file=$folder/$unit mark=$marks/$unit.runbook install_mark=$marks/$unit.runbook-install
text=$(cat && echo .) # the dot preserves trailing newlines
new_unit() { printf %s "${text%.}"; }
install_settings() { grep -Es '^ *(WantedBy|RequiredBy|UpheldBy|Alias|Also) *=' "$1"; }
changes_install() { [ "$(new_unit | install_settings -)" != "$(install_settings "$file")" ]; }
needs_start() { [ "$(show ActiveState)" != active ] && ! is_meant_to_exit; }
is_job() {
  [ "${unit%.service}" != "$unit" ] && [ "$(show ActiveState)" != active ] || return
  case "$(show TriggeredBy) " in *'.timer '*) return 0 ;; esac
  [ ! -e "$folder/${unit%.service}.timer" ] || return 0
  new_unit | grep -Eq '^ *Type *= *oneshot' && [ -z "$(new_unit | install_settings -)" ] &&
    ! new_unit | grep -Eiq '^ *RemainAfterExit *= *(1|y|t|on)'
}
current=$file
[ -e "$file" ] || current=$marks/systemd/${scope#--}/$unit
if [ "$(readlink -f "$current")" = /dev/null ]; then
  printf 'Unit %s is masked by %s.\n' "$unit" "$current" >&2
  exit 1
fi
]]

-- systemd completes a restart even if systemctl is killed. So $mark holds the time and the previous invocation id
-- during a restart. A unit that has exited has no id, and only the journal shows its start.
local RESTART_ONCE = [[has_started() {
  read -r time before <"$mark" || return
  while job=$(show Job) && [ "${job:-0}" != 0 ]; do sleep 1; done
  invocation=$(show InvocationID) || exit
  if [ -n "$invocation" ]; then
    [ "$invocation" != "$before" ]
    return
  fi
  sleep 1 # journald writes asynchronously
  [ -z "$(starts_since "$time")" ] || return 0
  is_meant_to_exit || return
  printf 'The journal shows no start. The marker file is %s\n' "$mark" >&2
  exit 5
}
restart_once() {
  if has_started && is_steady now; then return; fi
  before=$(show InvocationID)
  echo "$(date +%s.%6N) $before" >"$mark"
  (launch restart) || {
    status=$?
    [ "$status" -gt 128 ] || : >"$mark"
    exit "$status"
  }
}
]]

-- A template has no state, and only its instances can be started. `start` is yes, no or skip_job.
scripts.UNIT = table.concat { COMMON, REPLACE, HEALTH, LAUNCH, VERIFY, DECISIONS, RESTART_ONCE, [[
enable=$3 start=$4 checked=$5
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
new_unit >"$work/$unit"
if ! cmp -s "$work/$unit" "$file"; then
  [ "$checked" = no ] || verify "$work/$unit" || exit 3
  : >"$mark"
  if changes_install; then : >"$install_mark"; fi
  owner=
  if [ -L "$file" ]; then
    warn "$file was a link to $(readlink "$file"), and is now a separate file"
    owner=$(id -u):$(id -g)
  fi
  mkdir -p "$folder"
  replace_file "$file" "" "$owner" rename <"$work/$unit"
fi
case $unit in *@.*)
  [ ! -e "$mark" ] || ctl daemon-reload
  rm -f "$mark" "$install_mark"
  printf '%s\n' LoadState=loaded ActiveState=inactive SubState=dead
  exit
esac
if [ -e "$mark" ] || [ "$(show NeedDaemonReload)" = yes ]; then ctl daemon-reload; fi
if [ "$enable" = yes ]; then
  if [ "$(show UnitFileState)" = disabled ]; then ctl enable -- "$unit"
  elif [ -e "$install_mark" ]; then ctl reenable -- "$unit"
  fi
  rm -f "$install_mark"
fi
if [ "$start" = skip_job ] && { [ -e "$mark" ] || needs_start; } && is_job; then
  echo IsJob=yes
  rm -f "$mark"
  start=no
fi
if [ "$start" != no ]; then
  if [ -e "$mark" ]; then restart_once
  elif needs_start; then launch start
  fi
  rm -f "$mark" # otherwise it stays for the next call that may start the unit
fi
check_lingering
describe]] }

-- Prints properties, an empty line, and the installed unit if it differs and all users can read it.
scripts.PREVIEW = COMMON .. DECISIONS .. [[if [ ! -e "$file" ]; then state=missing
elif [ ! -r "$file" ]; then state=unreadable
elif new_unit | cmp -s - "$file"; then state=same
elif [ $((0$(stat -L -c %a "$file") & 4)) = 0 ]; then state=private
else state=different
fi
printf '%s\n' "File=$state" "Path=$file"
[ ! -L "$file" ] || printf 'Link=%s\n' "$(readlink "$file")"
[ ! -e "$mark" ] || echo Pending=yes
if [ -e "$install_mark" ] || changes_install; then echo NeedsEnable=yes; fi
case $unit in
  *@.*) printf '%s\n' LoadState=loaded ActiveState=inactive SubState=dead Template=yes ;;
  *)
    describe
    ctl show --property=NeedDaemonReload -- "$unit"
    if is_job; then echo IsJob=yes; fi
    if needs_start; then echo NeedsStart=yes; fi ;;
esac
echo
[ "$state" != different ] || cat "$file"]]

scripts.RESTART = COMMON .. HEALTH .. LAUNCH .. 'launch restart; check_lingering; describe'
scripts.CHECK = COMMON .. HEALTH .. 'is_steady "$3" || not_running; check_lingering; describe'
scripts.STATUS = COMMON .. 'describe'
scripts.STATUS_AND_TIME = scripts.STATUS .. '; date +Time=%s.%6N'
scripts.STARTS_SINCE = COMMON .. 'starts_since "$3"'
scripts.LOGS = COMMON .. 'journal --lines="$3" --output=short-iso'

return scripts
