-- Constructors of parameters: param.url { env = 'RPC_URL' } is the table with its type.

local types = {
  'string',
  'integer',
  'number',
  'bigint',
  'boolean',
  'enum',
  'list',
  'url',
  'path',
  'duration',
  'address',
  'secret',
  'json',
}

--- @class param.Options
--- @field help? string one-line description, shown by `runbook show` and in prompts
--- @field default? any value to use if none is given; a secret cannot have one
--- @field env? string environment variable to read the value from
--- @field required? boolean set to false to make the parameter optional; an omitted parameter is nil
--- @field unless? string name of another parameter of the recipe; if that one is set, this one is not required
--- @field values? string[] for param.enum: the allowed values
--- @field of? string|table for param.list: the item type, such as 'address' or param.address {}
--- @field min? number for param.integer and param.number: the minimum value
--- @field max? number for param.integer and param.number: the maximum value
--- @field may_change? boolean set to true to allow a different value on resume, such as a new URL or token
--- @field file? string for param.secret: file that contains the value

--- Declares typed parameters. Each function takes options and returns a declaration for `recipe { params = … }` or
--- for the fields of `ask`. Secrets are masked in program output, including their base64 and hex encodings. A hex dump
--- with offsets, as printed by `xxd` or `hexdump -C`, is not masked.
--- `param.picker(shared)` lets several recipes share declarations. It returns a function `(names, own)` that builds
--- `params` from the named entries of `shared` and the recipe's own declarations.
--- Errors: RB0103 · RB0203
--- ```lua
--- local p = recipe {
---   params = {
---     host = param.string { env = 'SITE_HOST', default = 'localhost' },
---     stage = param.enum { 'dev', 'prod', default = 'dev' },
---     token = param.secret { env = 'API_TOKEN', required = false },
---   },
--- }
--- log(p.host .. ' is for ' .. p.stage)
--- ```
--- @class param
--- @field string fun(options?: param.Options): string any text
--- @field integer fun(options?: param.Options): integer an integer; use `bigint` beyond 2^53
--- @field number fun(options?: param.Options): number a number, such as 0.5
--- @field bigint fun(options?: param.Options): bigint an exact integer or amount, such as '0.05 ether'
--- @field boolean fun(options?: param.Options): boolean true or false
--- @field enum fun(options?: param.Options|string[]): string one of the listed values
--- @field list fun(options?: param.Options): any[] a list; on the command line, comma-separated or a JSON array
--- @field url fun(options?: param.Options): string a URL
--- @field path fun(options?: param.Options): string a local path, which the recipe receives as an absolute path
--- @field duration fun(options?: param.Options): string a duration, such as '30s' or '1h30m'
--- @field address fun(options?: param.Options): string an Ethereum address
--- @field secret fun(options?: param.Options): string a credential, which is masked and kept out of the journal
--- @field json fun(options?: param.Options): any any JSON value
--- @field picker fun(shared: table): fun(names: string[], own?: table): table<string, any> selects shared declarations
local M = {}

-- engine/lua/value_hints.cc adds an example to the errors of the function with this name.
local function reject_declaration(message)
  error(message, 3)
end

for _, kind in ipairs(types) do
  M[kind] = function(options)
    if options ~= nil and type(options) ~= 'table' then
      reject_declaration('param.' .. kind .. ' takes a table of options, not a ' .. type(options))
    end
    local declaration = { type = kind }
    for key, value in pairs(options or {}) do
      -- param.enum { 'dev', 'prod' } lists its values without a name
      if kind == 'enum' and type(key) == 'number' then
        declaration.values = declaration.values or {}
        declaration.values[key] = value
      else
        declaration[key] = value
      end
    end
    return declaration
  end
end

local PICKER_USAGE = "pass a list of shared names, then a table of the recipe's own parameters: "
  .. "({ 'host' }, { user = param.string {} })"

function M.picker(shared)
  if type(shared) ~= 'table' then
    error('param.picker takes a table of declarations, not a ' .. type(shared), 2)
  end
  return function(names, own)
    if type(names) ~= 'table' or type(own or {}) ~= 'table' then
      error(PICKER_USAGE, 2)
    end
    local params = {}
    for index, name in pairs(names) do
      if type(index) ~= 'number' then
        error(PICKER_USAGE, 2)
      end
      if shared[name] == nil then
        error('there is no shared parameter named ' .. tostring(name), 2)
      end
      params[name] = shared[name]
    end
    for name, declaration in pairs(own or {}) do
      params[name] = declaration
    end
    return params
  end
end

return setmetatable(M, {
  __index = function(_, name)
    reject_declaration('unknown parameter type param.' .. tostring(name) .. '; the types are '
      .. table.concat(types, ', '))
  end,
})
