-- What real tools answered once, in a file beside the test.
local fs, json = require 'fs', require 'json'

local M = {}

-- Of this session, by file: several tests may write one.
local written = {}

-- The run's folder is another each time. The step is part of it: after a crash some calls are made again, others not.
-- So is the run, if it is not the first in its folder.
local function key_of(run, step, name, options, folder)
  local text = ('%s%s: %s %s'):format(run > 1 and ('run %d, '):format(run) or '', step, name, json.encode(options))
  local begins, ends = text:find(folder, 1, true)
  while begins do
    text = text:sub(1, begins - 1) .. '.' .. text:sub(ends + 1)
    begins, ends = text:find(folder, begins, true)
  end
  return text
end

--- Makes a stand-in of the file, or, while it is recorded, one that lets calls be made and keeps what came of them.
--- @param file string
--- @param is_recorded boolean
--- @param is_in_lua fun(name: string): boolean? whether a function makes calls itself, which are then recorded
--- @return table
function M.new(file, is_recorded, is_in_lua)
  if is_recorded then
    written[file] = written[file] or {}
    return { is_recorded = true, keep = function(said, run)
      local list = written[file]
      local key = key_of(run.position, said.step, said.name, said.options, run.folder)
      list[#list + 1] = { name = said.name, call = key, result = said.result }
      fs.write(file, json.encode(list, { pretty = true }))
    end }
  end
  local results, names = {}, {}
  for _, entry in ipairs(fs.exists(file) and json.decode(fs.read(file)) or {}) do
    results[entry.call] = results[entry.call] or {}
    table.insert(results[entry.call], entry)
    names[entry.name or '*'] = true -- a file of earlier versions has no names
  end
  -- Equal calls get their results in order, again from the first in each session; the last one stays.
  local next_ones, session = {}, nil
  return setmetatable({ is_recording = true }, {
    __index = function(_, name)
      local is_meant = names[name] or names['*'] or not is_in_lua(name)
      return is_meant and name ~= 'state' and function(call)
        if session ~= call.session then
          next_ones, session = {}, call.session
        end
        local key = key_of(call.run, call.step, name, call, call.folder)
        local list = results[key]
        if not list then
          error(('%s has no recorded result for %s: use runbook test --record to make the call with the real tool and '
            .. 'save its result'):format(file, key), 0)
        end
        next_ones[key] = math.min((next_ones[key] or 0) + 1, #list)
        return list[next_ones[key]].result
      end or nil
    end,
  })
end

--- Keeps the result of a call that was made for real, if the test records.
function M.keep(stand_ins, said, run)
  for _, stand_in in ipairs(stand_ins) do
    if rawget(stand_in, 'is_recorded') and not said.is_local and not said.is_within then
      stand_in.keep(said, run)
    end
  end
end

return M
