--- @meta _
-- luacheck: ignore
-- What recipes have of Lua itself (engine/lua/sandbox.cc decides what that is; tests/engine/check compares), as `runbook check`
-- needs to know it. Nothing runs this.

--- @param value any
--- @param message? any
--- @return any
function assert(value, message) end
--- @param problem any
--- @param level? integer
function error(problem, level) end
--- @param value any
--- @return table?
function getmetatable(value) end
--- @param list table
function ipairs(list) end
--- @param text string|function
--- @param name? string
--- @return function
function load(text, name) end
--- @param whole table
--- @param key? any
--- @return any
--- @return any
function next(whole, key) end
--- @param whole table
function pairs(whole) end
--- @param f function
--- @return boolean
--- @return any
function pcall(f, ...) end
function print(...) end
--- @return boolean
function rawequal(a, b) end
--- @return any
function rawget(whole, key) end
--- @return any
function rawset(whole, key, value) end
--- @param name string
--- @return any
function require(name) end
--- @return any
function select(which, ...) end
--- @return table
function setmetatable(whole, metatable) end
--- @return number?
function tonumber(value, base) end
--- @return string
function tostring(value) end
--- @return 'nil'|'boolean'|'number'|'string'|'table'|'function'|'thread'|'userdata'|'cdata'
function type(value) end
--- @return any
function unpack(list, first, last) end
--- @param f function
--- @param handler function
--- @return boolean
--- @return any
function xpcall(f, handler, ...) end
--- @type string
_VERSION = ''

--- @class string
--- @field byte fun(text: string, first?: integer, last?: integer): integer
--- @field char fun(...: integer): string
--- @field find fun(text: string, pattern: string, from?: integer, plain?: boolean): integer
--- @field format fun(form: string, ...: any): string
--- @field gmatch fun(text: string, pattern: string): any
--- @field gsub fun(text: string, pattern: string, by: any, most?: integer): string
--- @field len fun(text: string): integer
--- @field lower fun(text: string): string
--- @field match fun(text: string, pattern: string, from?: integer): string
--- @field rep fun(text: string, count: integer, between?: string): string
--- @field reverse fun(text: string): string
--- @field sub fun(text: string, first: integer, last?: integer): string
--- @field upper fun(text: string): string
string = {}

--- @class table.functions
--- @field concat fun(list: any, between?: string, first?: integer, last?: integer): string
--- @field insert fun(list: any, ...: any)
--- @field maxn fun(list: any): integer
--- @field remove fun(list: any, position?: integer): any
--- @field sort fun(list: any, is_less?: function)
--- @field unpack fun(list: any, first?: integer, last?: integer): any
table = {}

--- @class math
--- @field abs fun(x: any): number
--- @field acos fun(x: any): number
--- @field asin fun(x: any): number
--- @field atan fun(x: any): number
--- @field atan2 fun(y: any, x: any): number
--- @field ceil fun(x: any): number
--- @field cos fun(x: any): number
--- @field cosh fun(x: any): number
--- @field deg fun(x: any): number
--- @field exp fun(x: any): number
--- @field floor fun(x: any): number
--- @field fmod fun(x: any, y: any): number
--- @field frexp fun(x: any): number
--- @field huge number
--- @field ldexp fun(x: any, y: any): number
--- @field log fun(x: any, base: any): number
--- @field log10 fun(x: any): number
--- @field max fun(...: any): number
--- @field min fun(...: any): number
--- @field modf fun(x: any): number
--- @field pi number
--- @field pow fun(x: any, y: any): number
--- @field rad fun(x: any): number
--- @field random fun(): number refused: random() is recorded
--- @field randomseed fun(): number refused, too
--- @field sin fun(x: any): number
--- @field sinh fun(x: any): number
--- @field sqrt fun(x: any): number
--- @field tan fun(x: any): number
--- @field tanh fun(x: any): number
math = {}

--- @class bit
--- @field arshift fun(x: any, by: any): integer
--- @field band fun(...: any): integer
--- @field bnot fun(x: any): integer
--- @field bor fun(...: any): integer
--- @field bswap fun(x: any): integer
--- @field bxor fun(...: any): integer
--- @field lshift fun(x: any, by: any): integer
--- @field rol fun(x: any, by: any): integer
--- @field ror fun(x: any, by: any): integer
--- @field rshift fun(x: any, by: any): integer
--- @field tobit fun(x: any): integer
--- @field tohex fun(x: any, digits: any): string
bit = {}

--- @class coroutine
--- @field create fun(f: function): any
--- @field isyieldable fun(): boolean
--- @field resume fun(co: any, ...: any): any
--- @field running fun(): any
--- @field status fun(co: any): string
--- @field wrap fun(f: function): any
--- @field yield fun(...: any): any
coroutine = {}
