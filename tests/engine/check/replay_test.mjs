// check warns about steps that may end differently when they are resumed. `--!` marks each line with a warning.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';

const PRELUDE = `local fs, process, state, crypto = require 'fs', require 'process', require 'state', require 'crypto'
local cluster = require('kubectl').cluster { context = 'test' }
local function verify() process.sh { 'verify', reads = true } end
`;

const RECIPES = {
  repeated_changes: `
step('pause', function()
  process.sh { 'pause', idempotent = true } --! step "pause" runs again, process.sh is repeated and may revert
  process.sh 'dump'
  verify()
end)
step('around a loop', function()
  cluster:delete 'job/dump' --! kubectl.delete is repeated
  each('dump', { 'a', 'b' }, function(db) fs.write(db, '') end)
end)
step('a read in between', function()
  fs.remove('dist', { recursive = true }) --! fs.remove is repeated
  verify()
  process.sh 'build > dist/app'
  gate 'publish'
end)
step('exclusive branches', function()
  if env 'A' then return process.sh { 'pause', idempotent = true } end
  if env 'B' then process.sh { 'pause', idempotent = true } else process.sh 'dump' end
  verify()
end)
step('validate and reload', function()
  fs.write('conf', '')
  verify()
  process.sh 'reload conf'
  verify()
end)`,

  corrected_by_the_engine: `
step('release', function()
  fs.remove('dist', { recursive = true })
  fs.make_directory 'dist'
  process.sh 'echo app > dist/app'
  each('dump', { 'a', 'b' }, function(db) process.sh('echo rows > dist/' .. db) end)
end)
step('install', function()
  fs.copy('site.crt', 'site.crt.previous')
  if fs.write('site.crt', 'new').changed then process.sh 'reload' end
end)
step('package', function()
  local dir = fs.temp()
  process.sh { 'echo app > app', cwd = dir }
  process.run { 'cp', dir .. '/app', 'out/' }
end)`,

  changed_reads: `
step('commands', function()
  local n = process.run { 'cat', 'replicas', reads = true }.text --! process.run reads what process.sh on line 7
  process.sh { 'echo 0 > replicas', idempotent = true }
  process.sh { 'echo ' .. n .. ' > replicas', idempotent = true }
end)
local function replicas(name) return cluster:get('deployment/' .. name).spec.replicas end --! kubectl.scale
step('through a function', function()
  local n = replicas 'web'
  cluster:scale('deployment/web', 0)
  cluster:scale('deployment/web', n)
end)
step('prepend', function() fs.write('CHANGELOG', 'v2' .. fs.read 'CHANGELOG') end) --! fs.read reads
step('count', function() state.put('n', (state.get 'n' or 0) + 1) end) --! state.get reads
step('old value', function() local old = fs.read 'v' fs.write('v', '2') return old end) --! fs.read reads
step('branch', function()
  if not fs.exists 'db' then --! fs.exists reads
    process.run { 'mkdir', 'db' }
    process.run { 'cp', 'schema.sql', 'db/' }
  end
end)
step('pay', function()
  for _, invoice in ipairs(fs.list 'due') do --! fs.list reads
    process.sh 'echo rent >> ledger'
    fs.remove('due/' .. invoice)
  end
end)
step('password', function()
  process.run { 'set-password', crypto.random() } --! crypto.random returns a new value
  verify()
end)
step('create if missing', function() if not fs.exists 'a' then fs.write('a', '') end verify() end)
step('add if missing', function()
  local text = fs.read 'hosts'
  if not text:find 'db' then fs.write('hosts', text .. 'db') end
end)
step('template', function() fs.write('conf', fs.read 'conf.in') process.sh 'reload' end)
step('empty', function() for _, name in ipairs(fs.list 'old') do fs.remove('old/' .. name) end end)
step('rewritten', function() fs.write('a', '1') fs.write('a', fs.read 'a' .. '2') end)
step('another object', function() cluster:scale('deployment/b', cluster:get('deployment/a').spec.replicas) end)
step('precondition', function()
  if not fs.exists 'schema.sql' then fail 'no schema' end
  process.run { 'psql', '-f', 'schema.sql' }
  process.sh 'announce'
end)
local before = step('read', function() return fs.read 'v' end)
step('change', function() fs.write('v', before .. '2') end)`,

  caught_failures: `
step('fallback', function()
  if not pcall(process.sh, 'card') then process.sh 'transfer' end --! a failed process.sh is retried
  verify()
end)
step('raised again', function()
  local ok, problem = pcall(function() process.sh 'upgrade' end)
  if not ok then process.sh 'roll back' error(problem) end
  verify()
end)`,

  rollbacks: `
on_fail(function() process.sh 'alert' end)
on_fail(function() cluster:rollout_undo 'deployment/web' end) --! rolled back in on_fail
step('raised again', function()
  process.sh 'deploy'
  local ok, problem = pcall(verify)
  if not ok then process.sh 'roll back' error(problem, 0) end --! does not repeat process.sh on line 8
end)
step('stopped for a backup', function()
  process.sh 'stop'
  local ok = pcall(process.sh, 'back up')
  process.sh 'start' --! may have rolled back
  if not ok then fail 'no backup' end
end)
step('final', function()
  process.sh 'deploy'
  if not pcall(verify) then process.sh 'roll back' fail { 'rolled back', final = true } end
end)
step('decided', { on_replay = 'reuse' }, function()
  process.sh 'pay'
  if not pcall(verify) then process.sh 'alert' fail 'unconfirmed' end --! may have rolled back
end)
step('repeated', function()
  fs.write('conf', 'new')
  if not pcall(verify) then fs.write('conf', 'old') fail 'invalid' end
end)
step('deploy', function() cluster:apply 'web.yaml' end)
local ok, problem = pcall(step, 'verify', verify)
if not ok then
  step('roll back', function() cluster:rollout_undo 'deployment/web' end) --! does not repeat kubectl.apply
  error(problem, 0)
end`,

  options: `
step('own', { on_replay = 'reuse' }, function() fs.write('a', fs.read 'a' .. 'x') end)
each('loop', { 'a' }, { on_replay = 'repeat', batches = 1, canary = true }, function()
  step('inherited', function() fs.write('a', fs.read 'a' .. 'x') end)
end)
parallel('decided', { a = function() fs.write('a', fs.read 'a' .. 'x') end }, { on_replay = 'repeat' })
parallel('open', { a = function() fs.write('a', fs.read 'a' .. 'x') end }) --! step "open/a"`,

  header: `
step('inherited', function() fs.write('a', fs.read 'a' .. 'x') end)
step('asks', { on_replay = 'ask' }, function() fs.write('a', fs.read 'a' .. 'x') end) --! fs.read reads
local version
step('build', function() version = '1' end) --! outer variable "version"
output { version = version }`,

  outer_variables: `
local ready, names, facts, cache, token, scratch, old = {}, {}, { region = 'eu' }, {}
local function login() token = token or fs.read 'token' return token end
local function content(name)
  if cache[name] == nil then cache[name] = fs.read(name) end
  return cache[name]
end
each('start', { 'a', 'b' }, function(host)
  ready[#ready + 1] = host --! step "start" changes the outer variable "ready"
  table.insert(names, host) --! outer variable "names"
  facts.last = host
  scratch = login() .. content(host)
end)
step('balance', { undo = function() log(old) end }, function()
  scratch = table.concat(ready, ' ')
  old = scratch --! outer variable "old"
  print(names[1], facts.region, login(), content 'c')
end)`,
};

test('exactly the marked lines get a warning, or an error for a lost assignment', async (t) => {
  const project = new Project(t);
  const expected = new Map();
  for (const [name, body] of Object.entries(RECIPES)) {
    const text = `${name === 'header' ? "recipe { on_replay = 'repeat' }\n" : ''}${PRELUDE}${body}\n`;
    project.write(`${name}.lua`, text);
    text.split('\n').forEach((line, index) => {
      if (line.includes('--! ')) expected.set(`${name}.lua:${index + 1}`, line.split('--! ')[1]);
    });
  }
  const { code, stdout, output } = await project.runbook('check', ...Object.keys(RECIPES).map((name) => `${name}.lua`));
  assert.equal(code, 3, output);
  const errors = stdout.trim().split('\n');
  for (const error of errors) assert.match(error, /RB0209 .*outer variable/);
  const found = new Map([...output.matchAll(/^(\S+:\d+):\d+: (?:warning:|RB0209) (.*)$/gm)].map((match) => match.slice(1)));
  assert.deepEqual([...found.keys()].sort(), [...expected.keys()].sort());
  for (const [place, text] of expected) assert.ok(found.get(place).includes(text), `${place}: ${found.get(place)}`);
  assert.match(output, /\n {4}local before = step\('read', function\(\) return fs.read\(…\) end\)\n/);
  assert.ok(output.includes(`(${expected.size - errors.length} warnings)`), output);
});

test('a warning is an annotation for GitHub, and is not in the JSON list of errors', async (t) => {
  const project = new Project(t);
  project.write('a.lua', "local process = require 'process'\nstep('a', function() process.sh 'cd build' end)\n");
  assert.match((await project.runbook('check', 'a.lua', '-o', 'github')).stdout, /^::warning file=a.lua,line=2,col=33::this script/);
  assert.equal((await project.runbook('check', 'a.lua', '-o', 'json')).stdout, '[]\n');
});

test('on_replay does not turn off the warning about a rollback', async (t) => {
  const project = new Project(t);
  for (const header of ["on_replay = 'repeat'", "on_replay = 'reuse'"]) {
    project.write('a.lua', `recipe { ${header} }\n${PRELUDE}step('deploy', function()
      process.sh 'upgrade'
      if not pcall(verify) then process.sh 'roll back' error 'unhealthy' end
    end)`);
    assert.match(await project.exits(0, 'check', 'a.lua'), /may have rolled back/, header);
  }
});
