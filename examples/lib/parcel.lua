--- Sends parcels with the post office's command-line tool.
--- @class parcel
local M = { probe = {} }
local process = require 'process'
local program = recipe_folder() .. '/parcel.sh'

--- @class parcel.send.Options
--- @field to string destination city

--- Sends a box. Not idempotent: every call to the tool sends another box.
--- Effect: once
--- Errors: RB0612
--- @param box string contents of the box
--- @param options parcel.send.Options
--- @return integer tracking number
function M.send(box, options)
  local note = uuid() -- stable across all attempts of this step
  return tonumber(process.run({
    'sh', program, 'send', box, options.to, note, as = 'parcel.send', intent = { note = note },
  }).text)
end

--- Checks whether an interrupted call sent the box. A probe must be read-only.
function M.probe.send(call)
  local sent = process.run({ 'sh', program, 'list', reads = true, quiet = true }).stdout
  for number, note in sent:gmatch '(%d+) %S+ (%S+)\n' do
    if note == call.intent.note then
      return outcome.done { code = 0, stdout = number, stderr = '' } -- the result of the original command
    end
  end
  return outcome.not_done()
end

return M
