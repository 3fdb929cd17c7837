-- What is known of containers, and what is done with them whoever made them: docker or compose.
local containers, handles = ...
local json, process = require 'json', require 'process'
local client = require 'runbook.docker.client'
local joined = handles.joined

--- Returns the ids of the containers that `docker ps` finds by filters.
--- @param options docker.Options
--- @param ... string "label=shop"
--- @return string[]
function containers.find(options, ...)
  local words = { 'ps', '--all', '--no-trunc', '--quiet', reads = true, quiet = true, decode = 'lines' }
  for _, filter in ipairs { ... } do
    joined(words, { '--filter', filter })
  end
  return client.run(options, words).value
end

--- Returns what docker knows of containers, but for their variables: they may be secrets.
--- @param options docker.Options
--- @param ids string[]
--- @return table[] { id, name, image, labels, restarts, state, mounts }
function containers.inspect(options, ids)
  local words = {
    'container', 'inspect', '--format', '{"id":{{json .Id}},"name":{{json .Name}},"image":{{json .Image}},'
      .. '"labels":{{json .Config.Labels}},"restarts":{{.RestartCount}},"state":{{json .State}},'
      .. '"mounts":{{json .Mounts}}}',
    reads = true, quiet = true, decode = 'lines',
  }
  local known = #ids > 0 and client.run(options, joined(words, ids)).value or {}
  for index, line in ipairs(known) do
    local one = json.decode(line)
    known[index] = handles.over(one, { name = one.name:sub(2), labels = one.labels or {} })
  end
  return known
end

--- Returns which daemon answers.
--- @param options docker.Options
--- @return string
function containers.daemon(options)
  return client.run(options, { 'info', '--format', '{{.Name}} {{.ID}}', reads = true, quiet = true }).text
end

--- Returns the id of the container with exactly this name, in a list. To docker itself "db" may also be the beginning
--- of another container's id.
--- @param options docker.Options
--- @param name string
--- @return string[]
function containers.named(options, name)
  return containers.find(options, ('name=^/%s$'):format((name:gsub('[^%w_-]', '\\%0'))))
end

--- Runs a Bash script that calls docker, and changes nothing.
--- @param options docker.Options
--- @param script string
--- @param arguments string[]
--- @return table the result of process.run
function containers.run_script(options, script, arguments)
  return process.run(joined({
    'bash', '-c', script, 'watch', reads = true, timeout = options.timeout or '5m',
    env = options.context and { DOCKER_CONTEXT = options.context, DOCKER_HOST = false },
  }, arguments))
end

-- A shell compares the values, which may be credentials that runbook cannot mask. It skips the variables that shells
-- set. If a container has a name twice, the last value applies. The dot keeps final newlines.
local CHANGED_VARIABLES = [=[
declare -A actual
entries=$(docker container inspect --format '{{range .Config.Env}}{{.}}{{"\x1e"}}{{end}}' "$1") || exit
while IFS= read -rd $'\x1e' entry; do actual[${entry%%=*}]=$entry; done < <(printf %s "$entries")
for name in "${@:2}"; do
  case $name in PWD | OLDPWD | SHLVL | _) continue ;; esac
  value=$(printenv -- "$name" && echo .) || continue
  [[ ${actual[$name]} == "$name=${value%??}" ]] || printf '%s\n' "$name"
done]=]

--- Returns which of these environment variables have another value in the container: "A, B", or "" for none.
--- @param options docker.Options
--- @param id string
--- @param names string[]
--- @return string
function containers.changed_variables(options, id, names)
  if not names[1] then
    return ''
  end
  return (containers.run_script(options, CHANGED_VARIABLES, joined({ id }, names)).text:gsub('\n', ', '))
end

local WAIT_UNTIL_GONE = [[
while [ "$(docker ps --all --quiet --filter status=removing --filter "id=$1")" ]; do sleep 0.2; done]]

--- Ends containers, with time to save what they have, and removes them. Volumes stay, but for those without a name if
--- `with` is "--volumes".
--- @param options docker.Options
--- @param ids string[]
--- @param with? string
function containers.remove(options, ids, with)
  for _, id in ipairs(ids) do
    local is_gone, problem = pcall(function()
      client.run(options, { 'stop', id, idempotent = true, quiet = true })
      client.run(options, joined({ 'rm', idempotent = true, quiet = true }, { with }, { id }))
    end)
    if not is_gone then -- the daemon may be at it already, for a run that was killed
      containers.run_script(options, WAIT_UNTIL_GONE, { id })
      if #containers.find(options, 'id=' .. id) > 0 then
        error(problem, 0)
      end
    end
  end
end

-- Prints what is new, until nothing is on its way any more.
local WAIT = [[
known=
is='{{.Name}} {{.State.Status}}{{with .State.Health}} {{.Status}}{{end}}{{if .RestartCount}} {{.RestartCount}}{{end}}'
while :; do
  now=$(docker container inspect --format "$is" "$@") || exit
  if [ "$now" != "$known" ]; then
    printf '%s\n' "$now"
  elif ! printf '%s\n' "$now" | grep -qE ' (created|starting|starting [0-9]+|restarting|restarting [1-4])$'; then
    exit 0
  fi
  known=$now
  sleep 1
done
]]

--- Returns why a container is not well; nil if it is.
--- @param one table as inspect returns it
--- @param may_end? boolean with status 0 it has done its work
--- @return string?
function containers.ailment(one, may_end)
  local state, health = one.state, one.state.Health or {}
  -- The status comes first: docker marks every stopped container that has a health check as unhealthy.
  if may_end and state.Status == 'exited' and state.ExitCode == 0 then
    return nil
  elseif state.Status == 'exited' or state.Status == 'restarting' then
    return ('%s with status %d%s'):format(state.Status == 'exited' and 'exited' or 'keeps exiting',
      state.ExitCode, state.OOMKilled and ': it ran out of memory' or '')
  elseif health.Status == 'unhealthy' or health.Status == 'starting' then
    local said = health.Log and #health.Log > 0 and health.Log[#health.Log].Output or 'none'
    return ('is %s; health check output: %s'):format(health.Status, (said:gsub('%s+$', '')))
  elseif state.Status == 'running' then
    return nil
  end
  return ('is %s %s'):format(state.Status, state.Error or '')
end

--- Returns the last twenty lines that a command has printed.
--- @param said { stdout: string, stderr: string }
--- @return string[]
function containers.last_lines(said)
  local lines = {}
  for line in (said.stdout .. said.stderr):gmatch '[^\r\n]+' do
    lines[#lines + 1] = line
  end
  return { unpack(lines, math.max(1, #lines - 19)) }
end

--- Fails with RB0901 if a container is not well, and says why, with its last lines.
--- @param options docker.Options
--- @param list table[] as inspect returns it
--- @param may_end boolean with status 0 it has done its work
function containers.refuse_ill(options, list, may_end)
  for _, one in ipairs(list) do
    local why = containers.ailment(one, may_end)
    if why then
      local said = client.run(options, { 'logs', '--tail', '20', one.id, reads = true, quiet = true, check = false })
      handles.refuse('RB0901', ('the container %s %s'):format(one.name, why), 'docker logs ' .. one.name,
        { lines = containers.last_lines(said) })
    end
  end
end

--- Waits until containers are healthy, run, or have ended, and returns what docker knows of them then.
--- @param options docker.Options
--- @param ids string[]
--- @return table[] as inspect returns it
function containers.wait(options, ids)
  if #ids == 0 then
    return {}
  end
  local ended, problem = pcall(containers.run_script, options, WAIT, ids)
  if not ended and problem.code ~= 'RB0613' then -- of what takes too long, its state says more
    error(handles.explained(problem, 'docker inspect', client.MEANINGS, true), 0)
  end
  return containers.inspect(options, ids)
end

return containers
