-- Values that could depend on the architecture. On arm64, LuaJIT has a separate representation for 32-bit integers.
local eth, json, yaml = require 'eth', require 'json', require 'yaml'

local largest = 2147483647
local numbers = { largest + 1, -largest - 2, largest * 65599 % 1000, -7 % 3, 2 ^ 53 - 1, 10 ^ -5, 1.1 ^ 7, 6 / 3 }
local texts = {}
for index, number in ipairs(numbers) do
  texts[index] = ('%s %.17g %d %x'):format(number, number, number, number)
end

local keys = {}
local map = { z = 1, ['é'] = 2, A = 3, ['日本'] = '\127\t' }
for key in pairs(map) do
  keys[#keys + 1] = key
end

output {
  texts = texts,
  keys = keys,
  json = json.encode { numbers, map },
  yaml = yaml.encode(map),
  hash = eth.keccak256 { '0x80ff', hex = false },
  caught = tostring(select(2, pcall(json.decode, '{'))),
}
