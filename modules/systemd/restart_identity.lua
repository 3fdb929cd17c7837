-- The identity of a restart in the journal. Earlier versions identified the call by the full text of its script, so
-- their unfinished runs find it only by that text. It never runs: do not update it.
local identity = ...

local SCRIPT = [[set -eu; umask 022
unit=$1 scope=$2
if [ "$scope" = --user ]; then
  export XDG_RUNTIME_DIR="${XDG_RUNTIME_DIR:-/run/user/$(id -u)}"
  folder=${XDG_CONFIG_HOME:-$HOME/.config}/systemd/user marks=$XDG_RUNTIME_DIR
else
  folder=/etc/systemd/system marks=/run
fi
show() { systemctl "$scope" show --value --property="$1" -- "$unit"; }
describe() {
  asked=LoadState,ActiveState,SubState,UnitFileState,Result,NRestarts,MainPID,ExecMainStatus
  systemctl "$scope" show --property="$asked,ActiveEnterTimestamp,InvocationID,Job" -- "$unit"
}
fell() {
  journalctl "$scope" --unit="$unit" --lines=20 --output=cat --no-pager >&2 || :
  exit 4
}
steady() {
  sleep 1
  [ "${unit%.service}" = "$unit" ] || { [ "$(show Result)" = success ] && [ "$(show NRestarts)" = 0 ]; } || fell
}
systemctl "$scope" restart -- "$unit" || fell
steady
describe]]

--- @param unit string
--- @param options { host: { options: ssh.HostOptions }?, sudo: boolean?, user: boolean? }
--- @return table
function identity.of(unit, options)
  local words = { 'sh', '-c', SCRIPT, 'systemd', unit, options.user and '--user' or '--system' }
  if options.host then
    local login = options.host.options
    return { login.host, login.user or '', login.sudo and 'sudo' or '', words, '' }
  end
  if options.sudo then
    words = { 'sudo', '-n', '--', unpack(words) }
  end
  return { argv = words, check = true }
end

return identity
