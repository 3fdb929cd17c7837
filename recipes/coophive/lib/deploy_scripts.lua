-- Hardhat's deploy scripts. hardhat-deploy ignores an edit of a finished script, and runs an interrupted one from its
-- start, which repeats calls that can be made only once. This library handles both. Call its functions inside a step.

local crypto = require 'crypto'
local data = require 'data'
local eth = require 'eth'
local fs = require 'fs'
local json = require 'json'

local deploy_scripts = {}

local ZERO_ADDRESS = '0x' .. ('0'):rep(40)
local FILES = 'deploy/**/*.[jt]s'

--- The scripts of hardhat/deploy, in order: each creates its contracts, then makes its calls. If you change the calls
--- in a script, change them here and in WIRING of deployment.lua, and update its digest below.
deploy_scripts.SCRIPTS = {
  { id = 'deployToken', contracts = { 'CoopHiveToken' }, calls = {} },
  { id = 'deployPayments', contracts = { 'CoopHivePayments' }, calls = {
    'CoopHivePayments.initialize(CoopHiveToken)',
    'CoopHiveToken.setControllerAddress(CoopHivePayments)',
  } },
  { id = 'deployStorage', contracts = { 'CoopHiveStorage' }, calls = { 'CoopHiveStorage.initialize()' } },
  { id = 'deployUsers', contracts = { 'CoopHiveUsers' }, calls = { 'CoopHiveUsers.initialize()' } },
  { id = 'deployMediation', contracts = { 'CoopHiveMediationRandom' }, calls = {
    'CoopHiveMediationRandom.initialize()',
  } },
  { id = 'deployJobCreator', contracts = { 'CoopHiveOnChainJobCreator', 'ExampleClient' }, calls = {
    'CoopHiveOnChainJobCreator.initialize(CoopHiveToken)',
    'ExampleClient.initialize(CoopHiveOnChainJobCreator)',
    'CoopHiveOnChainJobCreator.setControllerAddress(solver)',
  } },
  { id = 'deployController', contracts = { 'CoopHiveController' }, calls = {
    'CoopHiveController.initialize(CoopHiveStorage, CoopHiveUsers, CoopHivePayments, CoopHiveMediationRandom, '
      .. 'CoopHiveOnChainJobCreator)',
    'CoopHiveStorage.setControllerAddress(CoopHiveController)',
    'CoopHivePayments.setControllerAddress(CoopHiveController)',
    'CoopHiveMediationRandom.setControllerAddress(CoopHiveController)',
  } },
}

--- The versions whose calls SCRIPTS lists: those of CoopHive f1cb1ba, and of the demo. To add one, run:
---   tr -d '[:space:]' <SCRIPT | sha256sum | cut -c1-16
local DIGESTS = {
  deployToken = { 'a73333b22b32e075', 'b2f1faea8bb798b8' },
  deployPayments = { '8db07bede7589413', '9d63196ff407d4e0' },
  deployStorage = { '46f09d1857a181b0', '544f02a7e829608a' },
  deployUsers = { '615634d53571dec2', '9f94036385859656' },
  deployMediation = { 'f4a6481d2ba8b6cc', 'b4c7f4415b35fddb' },
  deployJobCreator = { '2a1a81e720e8c4de', 'f192d1bd3c5b1df9' },
  deployController = { '7f9c2ce975910e0a', 'a8f67295a0a3a7f3' },
}

--- Returns hardhat-deploy's record of the finished scripts, and its path. A kill can leave that file empty.
--- @param at coophive.Network
--- @return table<string, integer>, string
function deploy_scripts.finished(at)
  local file = at.folder .. '/.migrations.json'
  local text = fs.exists(file) and fs.read(file) or ''
  return text ~= '' and json.decode(text) or {}, file
end

--- Returns the name of a script's first contract that is not deployed.
--- @param script { contracts: string[] }
--- @param deployed table<string, any> by name
--- @return string?
function deploy_scripts.missing_contract(script, deployed)
  for _, name in ipairs(script.contracts) do
    if not deployed[name] then
      return name
    end
  end
end

--- Returns the first script that has not finished.
--- @param at coophive.Network
--- @return table?
function deploy_scripts.unfinished(at)
  local done = deploy_scripts.finished(at)
  for _, script in ipairs(deploy_scripts.SCRIPTS) do
    if not done[script.id] then
      return script
    end
  end
end

local function is_edited(at, id)
  local files = fs.glob(FILES, { root = at.cwd })
  for _, file in ipairs(files) do
    local digest = crypto.sha256((fs.read(at.cwd .. '/' .. file):gsub('%s', ''))):sub(1, 16)
    for _, known in ipairs(DIGESTS[id] or {}) do
      if digest == known then
        return false
      end
    end
  end
  return #files > 0 -- a checkout with a mocked Hardhat has no scripts
end

--- The marker is among the deployment records, so it is archived with them.
local function revert_marker(at, id)
  return ('%s/.reverted-%s'):format(at.folder, id)
end

--- Whether a script is unchanged, and has not reverted on this deployment.
--- @param at coophive.Network
--- @param id string
--- @return boolean
function deploy_scripts.may_complete(at, id)
  return not is_edited(at, id) and not fs.exists(revert_marker(at, id))
end

--- Remembers if the first execution of an unchanged script has reverted, as it can after an edit of its contract.
--- @param at coophive.Network
--- @param id string
--- @param problem table the error of hardhat.deploy
function deploy_scripts.record_failure(at, id, problem)
  local output = problem.message .. table.concat((problem.detail or {}).lines or {})
  if output:find 'revert' and not is_edited(at, id) then
    fs.make_directory(revert_marker(at, id)) -- a resume would take fs.write after a failure for a rollback
  end
end

--- Fails with Hardhat's error, and says how to recover.
--- @param problem table the error of hardhat.deploy
--- @param redeploy? string how to deploy all contracts again
function deploy_scripts.reject(problem, redeploy)
  local hint = 'correct the cause, make the script skip any calls that have succeeded, then runbook resume'
  if redeploy then
    hint = ('%s. Or run `runbook cancel %s`, and %s'):format(hint, run_id(), redeploy)
  end
  -- The log has the transaction that ethers adds, and the stack. Without `lines`, the report would quote them.
  local message = problem.message:gsub(', method=".*', ', …)')
  error({ code = 'RB1212', message = message, hint = hint, detail = { exit_code = 1, lines = json.decode '[]' } }, 0)
end

--- Returns the addresses for the names in SCRIPTS.
--- @param at coophive.Network
--- @param contracts table<string, { address: string }>
--- @return table<string, string>
function deploy_scripts.addresses(at, contracts)
  local addresses = { solver = at.solver }
  for name, one in pairs(contracts) do
    addresses[name] = one.address
  end
  return addresses
end

--- 'Token.setControllerAddress(Payments)' in the words of eth.send.
--- @param addresses table<string, string> by name
function deploy_scripts.in_words(call, addresses)
  local contract, name, names = call:match '^(%w+)%.(%w+)%((.*)%)$'
  local args, types = data.array {}, {}
  for one in names:gmatch '%w+' do
    args[#args + 1], types[#types + 1] = addresses[one], 'address'
  end
  return { ('%s(%s)'):format(name, table.concat(types, ',')), args, to = addresses[contract] }
end

local function is_made(chain, call, addresses)
  local words = deploy_scripts.in_words(call, addresses)
  if call:find '%.setControllerAddress' then
    local found = chain:call { 'getControllerAddress() returns (address)', to = words.to }
    return found ~= ZERO_ADDRESS -- deployment.check reports a wrong address
  end
  local is_open, problem = pcall(chain.call, chain, words) -- it would only be tried
  if not is_open and not tostring(problem.message):find('already initialized', 1, true) then
    error(problem, 0)
  end
  return not is_open
end

--- hardhat-deploy notes a contract a moment after it has sent it. If it was cut off in between, the newest transaction
--- of the admin has created one that no file tells of, and it would create another. So that is written down here.
local function note_created(chain, at, known)
  local nonce = chain:nonce(chain.sender)
  local address = nonce > 0 and eth.create_address { from = chain.sender, nonce = nonce - 1 }
  local code = address and chain:code(address) or '0x'
  for _, script in ipairs(deploy_scripts.SCRIPTS) do
    for _, name in ipairs(script.contracts) do
      if code ~= '0x' and not known.contracts[name] then -- the first that is missing: no other can have been sent
        local file = ('%s/artifacts/contracts/%s.sol/%s.json'):format(at.cwd, name, name)
        local artefact = fs.exists(file) and json.decode(fs.read(file))
        if artefact and code == artefact.deployedBytecode then
          log(('%s at %s was created just before hardhat was interrupted'):format(name, address))
          artefact.address, artefact.args = address, data.array {}
          fs.write(at.folder .. '/.chainId', tostring(at.chain_id), { parents = true })
          fs.write(('%s/%s.json'):format(at.folder, name), json.encode(artefact))
          known.contracts[name] = { address = address }
        end
        return
      end
    end
  end
end

--- Makes the calls that hardhat-deploy would not make: those of a script in which it was cut off, since it would begin
--- with one that can be made once, and those of a script that it takes for done. One that it takes for done although a
--- contract is missing is left to it again.
local function complete(chain, at, known)
  local done, file = deploy_scripts.finished(at)
  local addresses = deploy_scripts.addresses(at, known.contracts)
  for _, script in ipairs(deploy_scripts.SCRIPTS) do
    local may_complete = deploy_scripts.may_complete(at, script.id)
    local calls = may_complete and script.calls or {}
    local missing, made = deploy_scripts.missing_contract(script, addresses), 0
    if missing then
      if done[script.id] and may_complete then
        log(('hardhat recorded the script %s as done, but %s is missing: deploying the contract '
          .. 'now'):format(script.id, missing))
        done[script.id] = nil
        fs.write(file, json.encode(done))
      end
      return -- those behind it need the contract
    end
    for _, call in ipairs(calls) do
      if is_made(chain, call, addresses) then
        made = made + 1
      end
    end
    local would_skip_calls = done[script.id] and made < #calls
    local would_repeat_calls = not done[script.id] and made > 0
    if would_skip_calls or would_repeat_calls then
      each('finish ' .. script.id, calls, function(call)
        if not is_made(chain, call, addresses) then
          chain:send(deploy_scripts.in_words(call, addresses))
        end
      end)
      done[script.id] = math.floor(now())
      fs.write(file, json.encode(done))
    end
  end
end

--- Whether all that hardhat-deploy had sent when it was cut off is on the chain.
local function is_mined(chain, pending)
  for _, one in ipairs(pending) do
    if not chain:receipt(one.hash) then
      return false
    end
  end
  return true
end

--- Completes what an interrupted deploy has left half done.
--- @param chain eth.Chain of the admin
--- @param at coophive.Network
--- @param known { contracts: table, pending: table[] } the result of hardhat.deployments; gets an unrecorded contract
function deploy_scripts.recover(chain, at, known)
  if #known.pending == 0 then
    note_created(chain, at, known)
  end
  if is_mined(chain, known.pending) then
    complete(chain, at, known)
  end
end

--- Fails if a finished script has changed since the last call, and otherwise records the scripts among Hardhat's
--- records. Only scripts with an ID count, because hardhat-deploy runs the others every time.
--- Errors: RB1212, exit 12
--- @param at coophive.Network
--- @param hint string
function deploy_scripts.reject_changes(at, hint)
  local file, done = at.folder .. '/.runbook-scripts.json', deploy_scripts.finished(at)
  local recorded, current, changed = fs.exists(file) and json.decode(fs.read(file)), {}, {}
  for _, path in ipairs(fs.glob(FILES, { root = at.cwd })) do
    local code = ('\n' .. fs.text(at.cwd .. '/' .. path)):gsub('\n[ \t]*//[^\n]*', '') -- without comment lines
    local id = code:match '%.id%s*=%s*[\'"`](.-)[\'"`]'
    if id then
      current[id] = crypto.sha256(code)
      if recorded and done[id] and recorded[id] ~= current[id] then
        changed[#changed + 1] = path
      end
    end
  end
  if changed[1] then
    fail {
      'these deploy scripts have changed since they ran: ' .. table.concat(changed, ', '),
      hint = hint, exit = 12, final = true,
    }
  end
  for id, digest in pairs(recorded or {}) do
    current[id] = current[id] or digest -- a script may be absent only on this branch
  end
  if next(current) then
    fs.write(file, json.encode(current), { parents = true })
  end
end

return deploy_scripts
