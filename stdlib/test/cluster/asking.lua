-- What a call of kubectl asks for: in which cluster and namespace, which objects, which manifests.

local helpers = ...
local data, files = helpers.part 'data', helpers.part 'files'
local selection = helpers.part 'cluster/selection'

--- @class test.Asking
--- @field world test.World
local Asking = {}
Asking.__index = Asking

local cluster_hint = 'create a handle with local cluster = kubectl.cluster { namespace = "…" } and call its methods, '
  .. 'or set context = "…" (to list the contexts, run: kubectl config get-contexts)'
local namespace_hint = 'set namespace = "…" in this call or in kubectl.cluster { }; for all namespaces or a '
  .. 'cluster-scoped kind, set all_namespaces = true'

--- Fails where the kubeconfig has no such context.
function Asking:check_context(context, verb)
  for _, known in ipairs(self.contexts or { context }) do
    if known == context then
      return
    end
  end
  data.refuse('RB3108', ('kubectl %s: the kubeconfig has no such context: context "%s" does not exist'):format(
    verb, context))
end

--- Fails where a recipe does not say of which cluster, or in which namespace a kind (nil: any) is meant.
function Asking:check_place(call, verb, kind)
  if not call.context then
    data.refuse('RB0308', ('kubectl %s: the recipe does not specify a context'):format(verb), cluster_hint)
  end
  self:check_context(call.context, verb)
  if not call.namespace and not call.all_namespaces and not (kind and kind.wide) then
    data.refuse('RB0308', ('kubectl %s: the recipe does not specify a namespace'):format(verb), namespace_hint)
  end
end

--- Kind and name of 'deployment/web'.
function Asking:named(call, verb)
  local word, name = (call.object or ''):match '^([^-/][^/]*)/(.+)$'
  if not word then
    data.refuse('RB0306', ('object: "%s" is not in the form kind/name'):format(call.object), 'for example, '
      .. '"deployment/web"')
  end
  local kind = self.world.kinds:find(word, verb)
  self:check_place(call, verb, kind)
  return kind, name
end

function Asking.refuse_missing(verb, kind, name)
  data.refuse('RB3104', ('kubectl %s: not found in the cluster: %s "%s" not found'):format(verb, kind.plural, name))
end

--- The object that the option `object` names; nil if there is none.
function Asking:find(call, verb)
  local kind, name = self:named(call, verb)
  return self.world:record(kind, call.namespace, name)
end

--- Returns the record of the object that the option `object` names, and fails if there is none.
--- @return table
function Asking:one(call, verb)
  local kind, name = self:named(call, verb)
  return self.world:record(kind, call.namespace, name) or self.refuse_missing(verb, kind, name)
end

--- All of the kinds 'pods,services' that the options choose, by kind, namespace and name.
function Asking:all(call, verb)
  local found = data.list()
  for word in call.kind:gmatch '[^,]+' do
    local kind = self.world.kinds:find(word, verb)
    self:check_place(call, verb, kind)
    for _, key in ipairs(data.keys(self.world.records)) do
      local record = self.world.records[key]
      local metadata = record.object.metadata
      local is_here = kind.wide or call.all_namespaces or metadata.namespace == call.namespace
      if record.kind == kind and is_here and selection.selects(call.selector, metadata.labels)
        and selection.has_fields(call.field_selector, call.field_selector and self.world:shown(record)) then
        found[#found + 1] = record
      end
    end
  end
  return found
end

--- Those that `object`, or `kind` with `selector`, mean.
function Asking:chosen(call, verb)
  if (call.object == nil) == (call.kind == nil) then
    data.refuse('RB0308', 'specify either object or kind',
      'set object = "deployment/web", or kind = "pods" and selector = "app=web"')
  elseif call.kind and not call.selector then
    data.refuse('RB0308', 'kind: a selector is required', 'add a selector, such as selector = "app=web"')
  end
  return call.object and { self:one(call, verb) } or self:all(call, verb)
end

--- What became of an object: { kind, namespace, name, outcome }.
function Asking.outcome(call, kind, name, outcome)
  local namespace = not kind.wide and not call.all_namespaces and call.namespace or nil
  return { kind = kind.name, namespace = namespace, name = name, outcome = outcome }
end

--- Who an object is, wherever it is.
function Asking.identity(record)
  return { kind = record.kind.name, namespace = record.object.metadata.namespace, name = record.object.metadata.name }
end

-- A mode such as '0400', which YAML and Kubernetes read as an octal number.
local function read_modes(part)
  for _, field in ipairs { 'defaultMode', 'mode' } do
    if type(part[field]) == 'string' then
      part[field] = tonumber(part[field], 8) or part[field]
    end
  end
  for _, key in ipairs(data.keys(part)) do
    if type(part[key]) == 'table' then
      read_modes(part[key])
    end
  end
end

local function add_objects(found, source, value)
  if type(value) ~= 'table' then
    return
  end
  if type(value.kind) ~= 'string' or type(value.apiVersion) ~= 'string' then
    data.refuse('RB3106', ('kubectl apply: the manifest is invalid: error validating "%s": error validating data: %s '
      .. 'not set'):format(source, value.kind and 'apiVersion' or 'kind'))
  elseif value.kind == 'List' then
    for _, item in ipairs(value.items or {}) do
      add_objects(found, source, item)
    end
    return
  end
  local object = data.copy(value)
  local pod = data.at(object, 'spec', 'template', 'spec') or data.at(object, 'spec') or {}
  for _, volume in ipairs(type(pod.volumes) == 'table' and pod.volumes or {}) do
    read_modes(volume)
  end
  found[#found + 1] = { source = source, object = object }
end

local function add_text(found, source, text)
  local read, documents = pcall(helpers.yaml.decode_all, text)
  if not read then
    local why = type(documents) == 'table' and documents.message or documents
    data.refuse('RB3106', ('kubectl apply: the manifest cannot be parsed: error parsing %s: %s'):format(source, why))
  end
  for _, document in ipairs(documents) do
    add_objects(found, source, document)
  end
end

local function add_file(found, call)
  local path = call.file
  local all = files.list(call, path, call.recursive)
  if not all[1] then
    data.refuse('RB0801', ('kubectl apply: a file is missing: the path "%s" does not exist'):format(path),
      'paths are relative to the project root')
  end
  for _, file in ipairs(all) do
    if file == path or file:match '%.ya?ml$' or file:match '%.json$' then
      add_text(found, file, files.read(call, file))
    end
  end
end

--- Whether manifests are given.
function Asking.has_manifests(call)
  local given = 0
  for _, option in ipairs { 'file', 'url', 'text', 'objects' } do
    given = given + (call[option] and 1 or 0)
  end
  if given > 1 then
    data.refuse('RB0306', 'the options file, url, text and objects are mutually exclusive')
  end
  return given == 1
end

--- What `file`, `url`, `text` or `objects` hold: a list of { source, object }.
function Asking:manifests(call, verb)
  if not self.has_manifests(call) then
    data.refuse('RB0308', 'no manifest is specified',
      'set one of these options: file = "web.yaml", url, text, or objects = { { apiVersion = "v1", … } }')
  end
  local found = {}
  if call.file then
    add_file(found, call)
  elseif call.url then
    add_text(found, call.url, (self.urls or {})[call.url]
      or error('this URL has no mock; add test.cluster { urls = { ["' .. call.url .. '"] = … } }', 0))
  elseif call.text then
    add_text(found, 'STDIN', call.text)
  else
    add_objects(found, 'STDIN', { kind = 'List', apiVersion = 'v1', items = call.objects })
  end
  if not found[1] then
    data.refuse('RB3106', ('kubectl %s: the input contains no manifest: no objects passed to %s'):format(verb, verb))
  end
  return found
end

return Asking
