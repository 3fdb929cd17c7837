-- Supports a project's own copy of a file from an older version of these recipes. A copy of bootstrap.lua keeps
-- working, because the libraries still offer the functions that it calls. A copy of a library either keeps working, or
-- is rejected before the first step. The shipped recipes call none of the old functions.

local nix = require 'nix'

local compatibility = {}

--- Functions that only have a new name, by library: old = new.
--- @type table<string, table<string, string>>
local RENAMED = {
  machines = { meet = 'wait_for_ssh', new = 'find_new', set_up = 'bitte_rebuild', tunnels = 'open_tunnels' },
  proof = { consul_token = 'read_consul_token', wait = 'wait_until_healthy' },
  workspaces = { bring = 'bitte_terraform' },
}

--- For each library whose interface has changed in other ways, a function that adds the old interface to it.
--- @type table<string, fun(library: table)>
local OLD = {}

function OLD.certificates(certificates)
  function certificates.sign(c, address, user)
    step('sign the authority of vault', { timeout = '10m', idempotent = true }, function()
      certificates.bitte_certs(c, address, user)
    end)
  end
  function certificates.check(c, machine)
    step('see that it shows them', function() certificates.check_installed(c, machine) end)
  end
end

function OLD.clusters(clusters)
  function clusters.of(p, account)
    local c = {
      name = p.cluster, folder = p.folder, domain = p.domain:lower():gsub('%.$', ''), account = account,
      organization = p.organization or p.cluster,
    }
    local own = { BITTE_CLUSTER = c.name, BITTE_DOMAIN = c.domain, BITTE_PROVIDER = 'AWS' }
    local function merge(into, variables)
      for name, value in pairs(variables) do
        into[name] = value
      end
      return into
    end
    function c.env(more) return merge(merge({}, own), more or {}) end
    function c.log_in(variables) merge(own, variables) end
    function c.use_tools()
      own.PATH = setup(function() return nix.shell({ folder = c.folder }).PATH end)
    end
    c.log_in(account.env)
    return c
  end
end

function OLD.encrypted(encrypted)
  function encrypted.cache_key(c)
    step('make the key pair of the nix cache, once', function() encrypted.make_cache_key(c, c.env) end)
  end
  function encrypted.pages_login(c)
    if step('see whether the pages of the cluster have a login', function()
      return encrypted.needs_oauth_client(c)
    end) then
      local client = manual('make the login of the pages at Google', encrypted.oauth_question(c))
      step('encrypt the login of the pages', function() encrypted.save_oauth_client(c, client) end)
    end
  end
  function encrypted.make(c, machines)
    step('bring back the secrets that are kept', function() encrypted.restore(c) end)
    each('make the secrets of', machines, function(name) encrypted.generate(c, name) end)
    step('see that the secrets fit together', function() encrypted.verify(c) end)
  end
  function encrypted.keep_root(c, server)
    step('keep the root token of vault', function() encrypted.save_root_token(c, server) end)
  end
end

function OLD.repository(repository)
  function repository.find(c, from, wanted)
    local place = step('see whether there is a repository', function() return repository.locate(c, from, wanted) end)
    if place ~= repository.EXISTS then
      return step('see which bitte the skeleton has', function() return repository.inspect_skeleton(c, place) end)
    end
  end
  function repository.generation_of(c)
    return step('see which bitte the repository has', function() return repository.inspect(c) end)
  end
  function repository.copy(c, source)
    return step('copy the skeleton', function() return repository.copy_skeleton(c, source) end)
  end
  function repository.edit(c, copied, wanted)
    local diff = step('write the new cluster into it', function()
      return repository.write_cluster(c, copied, wanted)
    end)
    gate('approve the repository', repository.review(c, copied, diff))
    step('see that nothing of its former owners is left', function() repository.check_leftovers(c, copied, wanted) end)
  end
  function repository.check(c, wanted)
    return step('see what nix makes of it', function() return repository.evaluate(c, wanted) end)
  end
end

function OLD.services(services)
  function services.first_start(new, servers, backend, start)
    local is_generation_c = backend == 'http'
    if is_generation_c then
      step('let consul and vault start without each other', function() services.disable_token_wait(new) end)
    end
    start()
    if is_generation_c then
      step('have them wait for each other again', function() services.restore_token_wait(servers) end)
    end
  end
end

function OLD.workspaces(workspaces)
  function workspaces.backend(c, p, default)
    local backend = workspaces.choose_backend(c, p, default)
    c.log_in(backend.env)
    return backend
  end
  function workspaces.find_state(c)
    workspaces.confirm_backend(c, c.backend)
  end
  function workspaces.remember_state(c)
    step('remember where terraform keeps its state', function() workspaces.save_backend(c) end)
  end
end

-- The libraries that have called with_old_interface. An older copy does not call it.
local is_current = {}

--- Adds the old functions to a library.
--- @generic T: table
--- @param name string
--- @param library T
--- @return T library
function compatibility.with_old_interface(name, library)
  is_current[name] = true
  for old, new in pairs(RENAMED[name] or {}) do
    library[old] = library[new]
  end
  if OLD[name] then
    OLD[name](library)
  end
  return library
end

--- Adds the new function names to older copies of libraries, and fails for a copy that needs more than that.
function compatibility.check_overrides()
  for name in pairs(OLD) do
    require(name)
    if not is_current[name] then
      fail {
        ('%s is a copy from an older version of runbook, and lacks functions that bitte/bootstrap calls')
          :format(recipe_file(('lib/%s.lua'):format(name))),
        hint = 'move the file away to use the installed one, or apply your changes to a new copy of the installed '
          .. 'file; then runbook resume. To see where the recipes are installed, run: runbook show bitte/bootstrap',
        exit = 12,
      }
    end
  end
  for name, renamed in pairs(RENAMED) do
    local library = require(name)
    for old, new in pairs(renamed) do
      library[new] = library[new] or library[old]
    end
  end
end

return compatibility
