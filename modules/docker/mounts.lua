-- A bind mount refers to the file or directory that its source was when the container started. After a rename over the
-- source, as by fs.write or git, the container keeps the old content until it restarts.
local mounts, handles = ...
local process = require 'process'
local client, containers = require 'runbook.docker.client', require 'runbook.docker.containers'

-- Arguments: the container, its start time, and pairs of a source and its destination. Prints the first source that was
-- created after the start, unless the container shows the same content. An unknown birth time is "-".
-- The stat of uutils, which Ubuntu ships, has fractions of a second only in %w, not in %.9W.
local FIND_REPLACED = [=[
set -o pipefail
container=$1 started=$(date -d "$2" +%s%N) || exit
while shift 2 && (($#)); do
  [[ -f $1 || -d $1 ]] || continue
  for born in "$(stat -c %w -- "$1")" "$(stat -L -c %w -- "$1")"; do
    [[ $born == [0-9]* ]] && (($(date -d "$born" +%s%N) > started)) || continue
    [[ -f $1 ]] && docker exec --user 0 "$container" cat "$2" 2>/dev/null | cmp -s -- - "$1" && break
    printf %s "$1"
    exit 0
  done
done
exit 0]=]

--- Returns whether the daemon runs on this machine. The paths of another daemon say nothing about local files.
--- @param options docker.Options
--- @return boolean
local function is_local_daemon(options)
  local name = client.run(options, { 'info', '--format', '{{.Name}}', reads = true, quiet = true }).text
  return name == process.run({ 'uname', '-n', reads = true, quiet = true }).text
end

--- Returns a path that a running container mounts, and that was replaced after its start; nil if none is known.
--- @param options docker.Options
--- @param container table as containers.inspect returns it
--- @return string?
function mounts.replaced_source(options, container)
  local paths = {}
  for _, mount in ipairs(container.state.Status == 'running' and container.mounts or {}) do
    handles.joined(paths, mount.Type == 'bind' and { mount.Source, mount.Destination })
  end
  if #paths == 0 then
    return nil
  end
  local arguments = handles.joined({ container.id, container.state.StartedAt }, paths)
  local found = containers.run_script(options, FIND_REPLACED, arguments).text
  return found ~= '' and is_local_daemon(options) and found or nil
end

--- Restarts a container if a file that it mounts was replaced, and returns whether it has done so.
--- @param options docker.Options
--- @param container table as containers.inspect returns it
--- @return boolean
function mounts.refresh(options, container)
  local source = mounts.replaced_source(options, container)
  if source then
    log(('restarting the container %s, because %s was replaced'):format(container.name, source))
    client.run(options, { 'restart', container.id, idempotent = true, quiet = true })
  end
  return source ~= nil
end

return mounts
