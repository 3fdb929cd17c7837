-- The settings that a tool follows, but its module does not. Each stops a run before the first call that it would have
-- affected. docs/modules.md lists them.
local host = ...

--- @class tool_settings.Call
--- @field tool string the name of the module
--- @field name string the name of the primitive
--- @field takes table<string, true> the options of the primitive
--- @field arguments any[] as the recipe has passed them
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
    hint or ('set the %s option in the recipe'):format(option))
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

--- Asks for confirmation if the variable is inherited. Its value may be secret, and is not shown.
--- @param variable string
--- @param hint string
function Call:ignores(variable, hint)
  if self:inherited(variable) then
    host.report_setting(('%s: runbook ignores %s'):format(self.tool, variable), hint)
  end
end

--- Like `ignores`, for a variable with command-line flags. It passes if all of them are harmless.
--- @param variable string
--- @param harmless table<string, true>
--- @param examples string options that replace such flags
function Call:ignores_flags(variable, harmless, examples)
  for flag in (self:inherited(variable) or ''):gmatch '%S+' do
    if not harmless[flag:gsub('^%-%-', '-')] then
      return self:ignores(variable,
        ('use options such as %s and unset the variable, or pass it in the env option'):format(examples))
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

local function as_table(value)
  return type(value) == 'table' and value or {}
end

--- @type table<string, fun(call: tool_settings.Call)>
local checks = {}

-- These affect only the presentation, or prompts that runbook never shows.
local HARMLESS_TERRAFORM_FLAGS = {
  ['-auto-approve'] = true, ['-compact-warnings'] = true, ['-concise'] = true, ['-input=false'] = true,
  ['-no-color'] = true,
}

--- Returns the terraform commands that a call stands for, as the names of TF_CLI_ARGS_* spell them.
--- @param call tool_settings.Call
--- @return string[]
local function terraform_commands(call)
  if call.name == 'run' then
    local words = as_table(call.options.argv or call.options[1] and call.options or call.arguments)
    local command = tostring(words[1]):gsub('-', '_')
    return { 'init', command, command .. '_' .. tostring(words[2]):gsub('-', '_') }
  elseif call.name == 'destroy' or call.name == 'apply' and not call.options.plan then
    return { 'init', 'plan', call.name }
  end
  return { 'init', call.name == 'unlock' and 'force_unlock' or call.name }
end

function checks.terraform(call)
  local examples = 'var_files, backend_files and args'
  call:ignores_flags('TF_CLI_ARGS', HARMLESS_TERRAFORM_FLAGS, examples)
  for _, command in ipairs(terraform_commands(call)) do
    call:ignores_flags('TF_CLI_ARGS_' .. command, HARMLESS_TERRAFORM_FLAGS, examples)
  end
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
  for _, suffix in ipairs { 'ASUSER', 'ASGROUPS', 'TOKEN', 'CAFILE', 'TLS_SERVER_NAME' } do
    call:ignores('HELM_KUBE' .. suffix, hint)
  end
  if call.variables.HELM_KUBEINSECURE_SKIP_TLS_VERIFY ~= 'false' then -- the default, which helm exports to its plugins
    call:ignores('HELM_KUBEINSECURE_SKIP_TLS_VERIFY', hint)
  end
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

local HARMLESS_DEVSPACE_FLAGS = { ['-debug'] = true, ['-no-colors'] = true, ['-no-warn'] = true, ['-silent'] = true }

function checks.devspace(call)
  call:compare_default('DEVSPACE_CONFIG', 'config', 'devspace.yaml')
  local own = call.options.pipeline and 'RUN-PIPELINE' or call.name:upper()
  local may_run_any = call.name == 'run' or call.name == 'command' -- a command of devspace.yaml may start devspace
  for variable in pairs(call.variables) do
    local command = variable:match '^DEVSPACE_(.+)_FLAGS$'
    if variable == 'DEVSPACE_FLAGS' or command and (command == own or may_run_any) then
      call:ignores_flags(variable, HARMLESS_DEVSPACE_FLAGS, 'namespace and profiles')
    end
  end
end

function checks.hardhat(call)
  call:compare_default('HARDHAT_NETWORK', 'network')
  call:compare_default('HARDHAT_CONFIG', 'config')
  if call.takes.config then
    call:ignores('DOTENV_CONFIG_PATH', "pass that file's variables in the env option, and unset the variable")
  end
end

local SOPS_VARIABLES = {
  'SOPS_KMS_ARN', 'SOPS_AGE_RECIPIENTS', 'SOPS_PGP_FP', 'SOPS_GCP_KMS_IDS', 'SOPS_AZURE_KEYVAULT_URLS',
  'SOPS_VAULT_URIS', 'SOPS_HUAWEICLOUD_KMS_IDS', 'SOPS_CONFIG',
}

function checks.sops(call)
  if call.name ~= 'encrypt' then
    return
  elseif #call.arguments == 2 then -- the last argument is the data
    call.options, call.env = {}, {}
  end
  if call:omits 'kms' and call:omits 'age' and call.options.recipients ~= 'file' then
    for _, variable in ipairs(SOPS_VARIABLES) do
      call:ignores(variable, 'pass it in the env option, or unset it')
    end
  end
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
          tool = tool, name = name, takes = takes, arguments = { ... }, options = options, env = as_table(options.env),
          variables = variables, unchecked = unchecked,
        }, Call))
      end
      return unchecked[name](...)
    end
  end
end
