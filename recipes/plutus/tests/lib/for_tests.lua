-- For the tests of these recipes alone: plutus-ops and other repositories, GitHub before them, cue, nomad and vault.

local environments = require 'environments'
local files = require 'files_for_tests'
local fs = require 'fs'
local json = require 'json'
local source = require 'source'
local test = require 'test'

local M = {
  commit = files.commit, github = require 'github_for_tests', ops = files.ops, upstream = files.upstream,
}

--- A job as cue renders it, with a port for itself and a secret.
local function job(environment, port)
  return {
    Job = {
      ID = 'play', Namespace = environment.name,
      TaskGroups = {
        {
          Networks = { { ReservedPorts = port and { { Label = 'play', Value = port } } or nil } },
          Services = {
            {
              Tags = {
                ('traefik.http.routers.play.rule=Host(`play-%s.test`)'):format(environment.label),
                ('traefik.http.routers.api.rule=Host(`play-%s.test`) && PathPrefix(`/api`)'):format(environment.label),
              },
              Checks = { { Path = '/health' } },
            },
          },
          Tasks = {
            {
              Env = {
                FRONTEND_URL = ('https://play-%s.test'):format(environment.label), GITHUB_CALLBACK_PATH = '/#/cb',
              },
              Templates = {
                {
                  EmbeddedTmpl = ('{{with secret "kv/nomad-cluster/%s/github"}}\nID="{{.Data.data.ID}}"\n'
                    .. 'KEY="{{.Data.data.KEY}}"\n{{end}}'):format(environment.name),
                },
              },
            },
          },
        },
      },
    },
  }
end

--- Plays cue 0.4: what it renders is what deploy.cue of the folder says.
--- @param github table of M.github, which answers for git
--- @param errors? table<string, string> what `vet` complains about, by a text that deploy.cue has
function M.cue(github, errors)
  return {
    ['process.run'] = function(call)
      local line = table.concat(call.argv, ' ')
      if call.argv[1] == 'git' then
        return github.show(call)
      end
      if line:find 'cue version' then
        return { text = 'cue version v0.4.0 linux/amd64' }
      elseif line:find '^nix .* copy %-%-to ' then
        return {}
      end
      assert(line:find '^cue vet ' or line:find '^cue export ', 'no mock for the command: ' .. line)
      local text = fs.read(call.cwd .. '/deploy.cue')
      for part, complaint in pairs(line:find 'vet' and errors or {}) do
        if text:find(part, 1, true) then
          return { code = 1, stderr = complaint }
        end
      end
      local rendered = {}
      for _, one in ipairs(environments.of(source.of('deploy.cue', text, 'cue'))) do
        rendered[one.name] = { play = job(one, one.port) }
      end
      return { stdout = json.encode(rendered), value = rendered }
    end,
  }
end

--- Plays nomad.
--- @param options? { denied: boolean?, fails: string?, changed: boolean?, restarts: string[]? } the token may make no
--- namespace; in which one jobs fail; somebody else changes all jobs; the jobs that a workflow starts again, one
--- before each request to delete the namespace
function M.nomad(options)
  options = options or {}
  local spaces, running = { default = true, staging = true }, {}
  local restarts, restart_count = options.restarts or {}, 0
  return {
    ['nomad.run'] = function(call)
      local space = call.path:match '^/v1/namespace/(.+)$'
      if call.path == '/v1/jobs' then
        local list = {}
        for namespace, ids in pairs(running) do
          local is_selected = call.query.namespace == '*' or call.query.namespace == namespace
          for id in pairs(is_selected and ids or {}) do
            list[#list + 1] = { ID = id, Namespace = namespace, CreateIndex = 10 + restart_count }
          end
        end
        return { value = list }
      elseif call.path == '/v1/namespaces' then
        local list = {}
        for name in pairs(spaces) do
          list[#list + 1] = { Name = name }
        end
        return { value = list }
      elseif not space or call.method == 'GET' then
        error(('no mock for the request: %s %s'):format(call.method, call.path))
      elseif options.denied then
        return test.failure('RB3603', 'the token may not do that')
      elseif call.method == 'DELETE' and restart_count < #restarts then
        restart_count = restart_count + 1
        running[space][restarts[restart_count]] = true
      end
      if call.method == 'DELETE' and next(running[space] or {}) then
        return test.failure('RB3611', 'the namespace has jobs')
      end
      spaces[space] = call.method ~= 'DELETE' or nil
      return {}
    end,
    ['nomad.plan'] = function(call)
      local space = call.job.Job.Namespace
      return { index = 4, changed = not (running[space] or {})[call.job.Job.ID], text = '+ job' }
    end,
    ['nomad.run_job'] = function(call)
      local its = call.job.Job
      if options.fails == its.Namespace then
        return test.failure('RB3608', 'job play does not run: Exit Code: 3')
      elseif call.check_index and options.changed then
        return test.failure('RB3606', 'somebody else has changed job play')
      end
      running[its.Namespace] = running[its.Namespace] or {}
      running[its.Namespace][its.ID] = true
      return { id = its.ID, version = 1, status = 'healthy', changed = true }
    end,
    ['nomad.stop_job'] = function(call)
      running[call.namespace][call.id] = nil
      return { stopped = true, children = {} }
    end,
    state = function()
      return { spaces = spaces, running = running }
    end,
  }
end

--- Plays vault.
function M.vault()
  local kept = {}
  return {
    ['vault.connect'] = { cluster = 'a', name = 'vault' },
    ['vault.get'] = function(call)
      return kept[call.path] and { data = files.copy(kept[call.path]), version = 1 }
    end,
    ['vault.list'] = function(call)
      local names = {}
      for path in pairs(kept) do
        if path:sub(1, #call.path) == call.path then
          table.insert(names, path:match('^[^/]+/?', #call.path + 1))
        end
      end
      return names
    end,
    ['vault.put'] = function(call)
      if call.check and call.check ~= (kept[call.path] and 1 or 0) then
        return test.failure('RB0704', 'vault: somebody has changed ' .. call.path)
      end
      kept[call.path] = call.data
      return 1
    end,
    ['vault.delete'] = function(call)
      kept[call.path] = nil
    end,
    state = function()
      return kept
    end,
  }
end

return M
