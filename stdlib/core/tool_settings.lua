-- The settings that select a tool's target, but that its module does not follow. Each is reported before the first call
-- that it would have affected. docs/targets.md lists them.
local host = ...

--- @class tool_settings.Call
--- @field tool string the name of the module
--- @field name string the name of the primitive
--- @field takes table<string, true> the options of the primitive
--- @field options table the options that the recipe has set
--- @field env table its option `env`
--- @field variables table<string, string> runbook's own non-empty environment variables
--- @field unchecked table<string, function> the module's primitives, without these checks
local Call = {}
Call.__index = Call

--- @param option string
--- @return boolean
function Call:omits(option)
  return self.takes[option] ~= nil and self.options[option] == nil
end

--- Returns a variable of the environment, unless the recipe sets or unsets it.
--- @param name string
--- @return string?
function Call:inherited(name)
  if self.env[name] == nil then
    return self.variables[name]
  end
end

--- Returns the value that the tool would see if runbook passed the variable on.
--- @param name string
--- @return string?
function Call:effective(name)
  local value = self.env[name]
  if type(value) == 'string' and value ~= '' then
    return value
  end
  return self:inherited(name)
end

--- Calls a primitive of the module that reads, with those of this call's options that `names` lists.
--- @param primitive string
--- @param arguments table
--- @param names string[]
--- @return any
function Call:read(primitive, arguments, names)
  for _, name in ipairs(names) do
    arguments[name] = self.options[name]
  end
  return host.setup(function()
    return self.unchecked[primitive](arguments)
  end)
end

--- Asks for confirmation if `source` selects another value than runbook uses.
--- @param source string a variable or a file
--- @param option string
--- @param selected string?
--- @param used string? nil for a default whose value runbook does not know
--- @param hint? string
function Call:compare(source, option, selected, used, hint)
  if selected == nil or selected == used then
    return
  end
  local shown = 'the default'
  if used then
    shown = ('"%s"'):format(used)
  end
  host.report_setting(
    ('%s: %s selects the %s "%s", but runbook uses %s'):format(self.tool, source, option, selected, shown),
    hint or ('set the %s option in the recipe'):format(option), true)
end

--- Compares a variable with the default of an option, if the recipe omits that option.
--- @param variable string
--- @param option string
--- @param default string?
function Call:compare_default(variable, option, default)
  if self:omits(option) then
    self:compare(variable, option, self:inherited(variable), default)
  end
end

--- Warns of the inherited variables whose names match. Their values may be secret, and are not shown.
--- @param pattern string
--- @param hint string
--- @param asks? fun(value: string): boolean whether the value needs a confirmation
function Call:ignores(pattern, hint, asks)
  for name, value in pairs(self.variables) do
    if name:find(pattern) and self:inherited(name) then
      host.report_setting(('%s: runbook ignores %s'):format(self.tool, name), hint, asks ~= nil and asks(value))
    end
  end
end

--- Returns a tool's configuration file, or an empty table if the tool could not use it either.
--- @param format 'json'|'yaml'
--- @param file string
--- @return table
local function configuration(format, file)
  local text = host.tool_file(file)
  if text then
    local is_valid, value = pcall(require(format).decode, text)
    if is_valid and type(value) == 'table' then
      return value
    end
  end
  return {}
end

--- @type table<string, fun(call: tool_settings.Call)>
local checks = {}

local function selects_state_or_values(flags)
  for _, flag in ipairs { '-var', '-backend-config', '-state', '-target', '-exclude' } do
    if flags:find(flag, 1, true) then
      return true
    end
  end
  return false
end

function checks.terraform(call)
  call:ignores('^TF_CLI_ARGS', 'use options such as var_files and backend, and unset the variable',
    selects_state_or_values)
  if not call:omits 'workspace' then
    return
  end
  local source, selected = 'TF_WORKSPACE', call:effective 'TF_WORKSPACE'
  if not selected then
    source = (call:effective 'TF_DATA_DIR' or '.terraform') .. '/environment'
    if type(call.options.cwd) == 'string' and not source:find '^/' then
      source = call.options.cwd .. '/' .. source
    end
    selected = (host.tool_file(source) or ''):match '%S+'
  end
  call:compare(source, 'workspace', selected, 'default')
end

--- Returns the context, server and namespace of a kubectl or helm call.
local function cluster_of(call)
  return call:read('connect', {}, { 'context', 'kubeconfig' })
end

--- In a pod, kubectl and helm use the pod's namespace if the context has none.
local function compare_pod_namespace(call)
  if call.name == 'connect' and call.variables.KUBERNETES_SERVICE_HOST and call:omits 'namespace' then
    local cluster = cluster_of(call)
    call:compare('the pod', 'namespace', cluster.pod_namespace, cluster.namespace)
  end
end

-- Only `connect` has defaults for the context and the namespace. A handle passes its result to the other primitives.
function checks.kubectl(call)
  compare_pod_namespace(call)
  local file = call.variables.KUBERC or '~/.kube/kuberc'
  if call.name ~= 'connect' or file == 'off' or call.variables.KUBECTL_KUBERC == 'false' then
    return
  end
  for _, command in ipairs(configuration('yaml', file).defaults or {}) do
    for _, flag in ipairs(command.options or {}) do
      if (flag.name == 'context' or flag.name == 'namespace') and call:omits(flag.name) then
        call:compare(file, flag.name, flag.default, cluster_of(call)[flag.name])
      end
    end
  end
end

function checks.helm(call)
  if call.name ~= 'connect' and not call.options.context then
    return
  end
  for option, variable in pairs { context = 'HELM_KUBECONTEXT', namespace = 'HELM_NAMESPACE' } do
    if call.variables[variable] and call:omits(option) then
      call:compare_default(variable, option, cluster_of(call)[option])
    end
  end
  if not call.variables.HELM_NAMESPACE then
    compare_pod_namespace(call)
  end
  local hint = 'put the setting in a kubeconfig context, and unset the variable'
  if call.variables.HELM_KUBEAPISERVER then
    local server = call.variables.HELM_KUBEAPISERVER:gsub('//.*@', '//')
    call:compare('HELM_KUBEAPISERVER', 'server', server, cluster_of(call).server, hint)
  end
  call:ignores('^HELM_KUBEAS', hint)
  call:ignores('^HELM_KUBETOKEN$', hint)
end

local nomad_regions = {} -- by address

--- Returns the region of a call's cluster, or nil if it has several: reading the agent's own needs a permission.
local function only_region(call)
  local address = call.options.address
  if not nomad_regions[address] then
    nomad_regions[address] = call:read('run', { 'GET', '/v1/regions' },
      { 'address', 'token', 'ca_file', 'client_cert', 'client_key', 'request_timeout' }).value or {}
  end
  if #nomad_regions[address] == 1 then
    return nomad_regions[address][1]
  end
end

function checks.nomad(call)
  if call.variables.NOMAD_NAMESPACE ~= '*' then
    call:compare_default('NOMAD_NAMESPACE', 'namespace', 'default')
  end
  if call.variables.NOMAD_REGION and call:omits 'region' and type(call.options.address) == 'string' then
    call:compare_default('NOMAD_REGION', 'region', only_region(call))
  end
  if call.takes.variables then
    for name in pairs(type(call.options.variables) == 'table' and call.options.variables or {}) do
      call.variables['NOMAD_VAR_' .. name] = nil
    end
    call:ignores('^NOMAD_VAR_', 'pass its value in the variables option')
  end
end

function checks.consul(call)
  for what, variable in pairs { namespace = 'CONSUL_NAMESPACE', partition = 'CONSUL_PARTITION' } do
    if call.takes.address and call.variables[variable] ~= 'default' then
      call:compare(variable, what, call.variables[variable], nil,
        ('use a token of the intended %s, and unset the variable'):format(what))
    end
  end
end

function checks.vault(call)
  call:compare_default('VAULT_NAMESPACE', 'namespace', 'root')
end

function checks.minikube(call)
  if call.variables.MINIKUBE_PROFILE then
    call:compare_default('MINIKUBE_PROFILE', 'profile', 'minikube')
  elseif call:omits 'profile' then
    local file = (call:effective 'MINIKUBE_HOME' or '~'):gsub('/%.minikube/?$', '') .. '/.minikube/config/config.json'
    call:compare(file, 'profile', configuration('json', file).profile, 'minikube')
  end
end

function checks.devspace(call)
  call:compare_default('DEVSPACE_CONFIG', 'config', 'devspace.yaml')
  call:ignores('^DEVSPACE.*_FLAGS$', 'use options such as namespace and profiles, and unset the variable')
end

function checks.hardhat(call)
  call:compare_default('HARDHAT_NETWORK', 'network')
  call:compare_default('HARDHAT_CONFIG', 'config')
  if call.takes.config then
    call:ignores('^DOTENV_CONFIG_PATH$', "pass that file's variables in the env option, and unset the variable")
  end
end

function checks.sops(call)
  if call.name == 'encrypt' and call:omits 'kms' and call:omits 'age' then
    for _, suffix in ipairs { 'KMS_ARN', 'AGE_RECIPIENTS', 'PGP_FP', 'GCP_KMS_IDS', 'AZURE_KEYVAULT_URLS', 'VAULT_URIS',
                              'HUAWEICLOUD_KMS_IDS', 'CONFIG' } do
      call:ignores('^SOPS_' .. suffix .. '$', 'pass it in the env option, or unset it')
    end
  end
end

local function as_table(value)
  return type(value) == 'table' and value or {}
end

--- Makes each primitive of a module check the tool's settings first.
--- @param tool string the name of the module
--- @param module table
--- @param declared table<string, table<string, true>> the options of each primitive
return function(tool, module, declared)
  if not checks[tool] or not host.tool_variables then -- there is no session while a recipe's header is read
    return
  end
  local unchecked = {}
  for name, takes in pairs(declared) do
    unchecked[name] = module[name]
    module[name] = function(...)
      local variables = host.tool_variables()
      if variables then
        local options = as_table((select(-1, nil, ...)))
        checks[tool](setmetatable({
          tool = tool, name = name, takes = takes, options = options, env = as_table(options.env),
          variables = variables, unchecked = unchecked,
        }, Call))
      end
      return unchecked[name](...)
    end
  end
end
