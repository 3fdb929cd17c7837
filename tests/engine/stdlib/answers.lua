-- Answers calls.json by a stand-in, in order, into answers.json: compared by stand_ins_test.cc.
local fs, json = require 'fs', require 'json'
local test = require 'stand_ins'

step('answer', function()
  local asked = json.decode(fs.read 'calls.json')
  local stand_in = test.new(asked.stand_in, asked.module, asked.options, {})
  local answers = {}
  for index, call in ipairs(asked.calls) do
    answers[index] = { answer = stand_in[call.name](call.options) }
  end
  fs.write('answers.json', (json.encode(answers):gsub('%(redacted%)', [[\u0028redacted)]])))
end)
