-- Describes the code of a Lua function, independently of comments, formatting and the names of its variables.
local util = ... -- jit.util

local function instruction(code, pc)
  local word = util.funcbc(code, pc) or -1
  local d = bit.rshift(word, 16)
  return { op = bit.band(word, 255), a = bit.band(bit.rshift(word, 8), 255), b = bit.rshift(d, 8), c = d % 256, d = d }
end

local function opcodes(sample)
  local list = {}
  for pc = 1, util.funcinfo(sample).bytecodes - 1 do
    list[pc] = instruction(sample, pc).op
  end
  return list
end

-- Opcodes differ between versions of LuaJIT, so they are read from samples.
local UGET, TGETS, _, TGETV = unpack(opcodes(function() return util.field[util] end))
local GGET, KSTR, CALL = unpack(opcodes(function() return (require 'name') end))
local TAIL_CALL = opcodes(function() return require 'name' end)[3]

-- The interpreter rewrites a loop over `pairs` into an ordinary one when it first executes it.
local rewritten = {}
local ordinary = opcodes(load 'for _ in ipairs(...) do end')
for pc, op in ipairs(opcodes(load 'for _ in pairs(...) do end')) do
  rewritten[op] = ordinary[pc]
end

local function opcode_set(source)
  local set = {}
  for _, op in ipairs(opcodes(load(source)())) do
    set[op] = true
  end
  set[opcodes(function() end)[1]] = nil -- the return
  return set
end

local SETS_UPVALUE = opcode_set 'local u return function(v) u = v u = "" u = 1 u = nil end'
local SETS_FIELD = opcode_set 'return function(t, v) t[v] = v t.k = v t[1] = v end'
local MAKES_TABLE = opcode_set 'return function() local _, _ = {}, { 1 } end'
local TSETS, MOV = unpack(opcodes(function(t, v) t.field = v t = v return t end))

--- Returns the set of places in which the function's own instructions may cache a value: the names of upvalues, and
--- true for an argument. They assign to it, insert into it, or both read and assign one of its fields.
local function caches_of(code)
  local info, caches, origins, accesses = util.funcinfo(code), {}, {}, {} -- origins: the place of each register's value
  for register = 0, info.params - 1 do
    origins[register] = true
  end
  for pc = 1, info.bytecodes - 1 do
    local one, following = instruction(code, pc), instruction(code, pc + 1)
    local key = (one.op == TGETS or one.op == TSETS) and util.funck(code, -one.c - 1) or '[]'
    local is_read = one.op == TGETS or one.op == TGETV
    if SETS_UPVALUE[one.op] then
      caches[util.funcuvname(code, one.a)] = true
    elseif key == 'insert' and following.op == UGET then
      caches[util.funcuvname(code, following.d)] = true
    elseif (is_read or SETS_FIELD[one.op]) and origins[one.b] then
      local field = ('%s %s '):format(origins[one.b], key)
      accesses[field .. tostring(is_read)] = true
      caches[origins[one.b]] = caches[origins[one.b]] or accesses[field .. tostring(not is_read)]
    end
    if one.op == UGET then
      origins[one.a] = util.funcuvname(code, one.d)
    elseif is_read or one.op == MOV then
      origins[one.a] = origins[is_read and one.b or one.d]
    elseif MAKES_TABLE[one.op] or one.op == CALL then
      origins[one.a] = nil
    end
  end
  return caches
end

--- @class bytecode.Use a value from outside the function. Its items are the keys that select a part: strings or uses
--- @field upvalue? string
--- @field module? string
--- @field is_any_library? boolean `require` gets a computed name

--- Returns the use that starts at `pc`, if there is one, and the position after it. A key counts only if its
--- instruction overwrites the table's register: otherwise the function still has the whole table.
local function read_use(code, pc)
  local first, second = instruction(code, pc), instruction(code, pc + 1)
  local use
  if first.op == UGET then
    use, pc = { upvalue = util.funcuvname(code, first.d) }, pc + 1
  elseif first.op == GGET and util.funck(code, -first.d - 1) == 'require' then
    local third = instruction(code, pc + 2).op
    if second.op ~= KSTR or third ~= CALL and third ~= TAIL_CALL then
      return { is_any_library = true }, pc + 1
    end
    use, pc = { module = util.funck(code, -second.d - 1) }, pc + 3
  else
    return nil, pc + 1
  end
  while true do
    local start, key, at = instruction(code, pc), nil, pc
    if start.op == UGET then
      key, at = read_use(code, pc)
    end
    local get = instruction(code, at)
    if get.op ~= (key and TGETV or TGETS) or get.a ~= first.a or get.b ~= first.a or (key and get.c ~= start.a) then
      return use, pc
    end
    use[#use + 1], pc = key or util.funck(code, -get.c - 1), at + 1
  end
end

--- Adds a nested function's use, unless it is of a local variable. A variable key may be local, so it selects nothing.
local function inherit(outer, use)
  local part, is_constant = { upvalue = use.upvalue, module = use.module, is_any_library = use.is_any_library }, true
  for index, key in ipairs(use) do
    if type(key) == 'table' then
      is_constant = false
      inherit(outer, key)
    elseif is_constant then
      part[index] = key
    end
  end
  if not use.upvalue or outer.upvalues[use.upvalue] then
    outer.uses[#outer.uses + 1] = part
  end
end

--- @param code function|userdata a function or a prototype
--- @param identify fun(constant: any): integer gives equal constants the same number
--- @return { text: string, uses: bytecode.Use[], upvalues: table<string, integer>, caches: table }
local function describe(code, identify)
  local info = util.funcinfo(code)
  local result, words = { uses = {}, upvalues = {} }, { info.params, tostring(info.isvararg) }
  result.caches = caches_of(code)
  for index = 1, info.upvalues do
    result.upvalues[util.funcuvname(code, index - 1)] = index
  end
  local unread = 1
  for pc = 1, info.bytecodes - 1 do
    local one = instruction(code, pc)
    words[#words + 1] = ('%d,%d,%d'):format(rewritten[one.op] or one.op, one.a, one.d)
    if pc == unread then
      result.uses[#result.uses + 1], unread = read_use(code, pc)
    end
  end
  for index = -info.gcconsts, info.nconsts - 1 do
    local constant = util.funck(code, index)
    if type(constant) == 'proto' then
      local nested = describe(constant, identify)
      for position = 0, util.funcinfo(constant).upvalues - 1 do -- the instructions do not show what it captures
        local name = util.funcuvname(constant, position)
        words[#words + 1] = result.upvalues[name] or name
      end
      for _, use in ipairs(nested.uses) do
        inherit(result, use)
      end
      for place in pairs(nested.caches) do -- the others are local variables of this function
        result.caches[place] = result.caches[place] or result.upvalues[place] and true
      end
      constant = nested.text
    end
    words[#words + 1] = tostring(identify(constant))
  end
  result.text = table.concat(words, ' ')
  return result
end

return describe
