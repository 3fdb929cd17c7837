-- A first hour with Teranode: checks this machine, describes each service, starts a private node, generates a block,
-- and changes a setting whose effect is visible in the dashboard.
--
--   runbook run recipes/teranode/onboard

local compose = require 'compose'
local configuration = require 'configuration'
local containers = require 'containers'
local dashboard = require 'dashboard'
local final_check = require 'final_check'
local fs = require 'fs'
local machine = require 'machine'
local node = require 'node'
local services = require 'services'

local p = recipe {
  name = 'teranode/onboard',
  summary = 'Learn Teranode with a node of your own',
  params = {
    image = param.string { default = services.IMAGE, may_change = true, help = 'Teranode image' },
    images = param.path { required = false, help = 'image archive created by `docker save`, or a directory of such '
      .. 'archives' },
    overrides = configuration.overrides_parameter(),
    folder = param.path { default = 'teranode', help = "directory for the node's files" },
    ports = param.integer { default = 0, help = 'offset added to each port on this machine' },
    patience = param.duration { default = '10m', may_change = true, help = 'timeout for the services to become ready' },
  },
  needs = { docker = '*', compose = '>=2.22' },
  lock = function(p)
    return 'teranode ' .. p.folder
  end,
}

local has = step('check system requirements', function()
  local found = machine.look 'regtest'
  log('Requirements for a private chain:' .. found.text)
  return { lacks = found.lacks }
end)
if #has.lacks > 0 then
  gate('approve insufficient resources', {
    text = ('This machine is below the minimum requirements for: %s. The node may be slow or '
      .. 'crash. Continue?'):format(table.concat(has.lacks, ', ')),
  })
end

step('describe the services', function()
  for _, one in ipairs(services.choose(nil, 'regtest')) do
    log(('%s %s'):format(one.name, one.says))
  end
end)

local its = containers.project(p, 'single-regtest', { 'single-regtest' })
its.network = 'regtest'
if p.images then
  containers.load_images(p.images)
end
local one = containers.write(its)[1]
containers.up(its, { one }, true)

local first = dashboard.make_block(one, 'your first block')
log(('Your block %d appears in the dashboard: %s'):format(first.height, dashboard.page(one, first)))

local told = ask('choose the coinbase text', {
  text = param.string { default = '/my first setting/', help = 'up to 40 letters, for everybody to read' },
}, {
  text = ('The block says "%s". That is the setting coinbase_arbitrary_text.'):format(first.miner),
})
-- Teranode shows the text between two slashes. Without them, it also shows the random bytes that follow.
local text = told.text:gsub('^/', ''):gsub('/$', '')
step('update local.env', { on_replay = 'repeat' }, function()
  if #told.text > 40 or told.text:find "['%c]" then
    fail {
      'the text must be one line of at most 40 characters, without single quotes', final = true,
      hint = 'run the command again: it keeps your node and asks for a new text',
    }
  elseif text:find '/' then
    fail {
      'the text can have slashes only at its start and end', final = true,
      hint = 'run the command again: it keeps your node and asks for a new text',
    }
  end
  local path = one.folder .. '/local.env'
  local rest = fs.read(path):gsub('[^\n]$', '%0\n'):gsub('coinbase_arbitrary_text=[^\n]*\n', '')
  fs.write(path, ("%scoinbase_arbitrary_text='/%s/'\n"):format(rest, text))
  log(path .. ' holds your own settings')
end)
step('start the containers with the new setting', { timeout = '1h' }, function()
  log('To do this manually, run `docker compose up --detach` in ' .. one.place)
  compose.up { project = one.project, folder = one.place, timeout = p.patience }
end)
containers.wait_until_healthy({ one }, p.patience, 'wait for the restarted services')

local second = dashboard.make_block(one, 'your second block')
if not second.miner:find(told.text, 1, true) then
  fail {
    ('the block contains "%s", expected "%s"'):format(second.miner, told.text),
    hint = 'check the settings in ' .. one.folder,
  }
end
log(('Block %d contains "%s": %s'):format(second.height, second.miner, dashboard.page(one, second)))
final_check.nodes({ one }, p.patience)

local found = node.addresses(one)
found.next = found.next .. '; then logs, stop and clean'
output(found)
