// The shipped recipes and the examples resume without questions or warnings, and plan without false warnings.
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { environment, start } from '../support/processes.mjs';
import { Project, runbook, top } from '../support/project.mjs';

/** Returns the Lua files below a directory of the repository, without tests. */
function luaFiles(directory) {
  return readdirSync(join(top, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) return /^(\.|node_modules$|tests$)/.test(entry.name) ? [] : luaFiles(path);
    return /(?<!_test)\.lua$/.test(path) ? [path] : [];
  });
}

const contains = (pattern) => (path) => pattern.test(readFileSync(join(top, path), 'utf8'));
const recipes = luaFiles('recipes').filter((path) => !path.includes('/lib/'));
const moduleExamples = luaFiles('modules').filter((path) => path.includes('/examples/'));
const examples = [...luaFiles('examples'), ...moduleExamples];

test('no shipped recipe sets on_replay in its header, and no example needs it', () => {
  assert.ok(recipes.length > 0 && examples.length > 0);
  assert.deepEqual(recipes.filter(contains(/\brecipe \{\n( .*\n)* {2}on_replay =/)), []);
  assert.deepEqual(examples.filter(contains(/on_replay/)), []);
});

// engine/check/right_recipes_test.cc checks recipes/ and examples/.
test('check does not warn about the examples of the modules', async () => {
  const files = moduleExamples.filter(contains(/\b(step|each)\(/));
  const { stdout, stderr } = await start([runbook, 'check', ...files], { cwd: top, env: environment() }).ended;
  assert.equal(stdout + stderr, `${files.length} recipes checked: no problems found\n`);
});

test('plutus: a branch is published after git failed to add its worktree and left HEAD locked', async (t) => {
  const project = new Project(t);
  cpSync(join(top, 'recipes/plutus/lib'), project.path('lib'), { recursive: true });
  project.write('.gitconfig', '[user]\nname = Ada\nemail = ada@example.com\n');
  project.write('r.lua', `
    local branches = require 'branches'
    recipe {}
    local branch = branches.open({}, 'ops', 'change')
    step('edit', function() require('fs').write(branch.folder .. '/file', 'new') end)
    branches.publish({}, branch, 'Change a file', '')`);
  await project.sh('git init -b main origin && git -C origin commit --allow-empty -m First && git clone origin ops');
  const hook = (script) => project.write('ops/.git/hooks/post-checkout', `#!/bin/sh\n${script}\n`, 0o755);
  hook('git worktree lock "$PWD"; exit 1');
  await project.exits(1, 'run', 'r.lua');
  hook('touch "$(git rev-parse --git-path HEAD.lock)"');
  await project.exits(0, 'resume');
  assert.equal(await project.sh('git -C origin show change:file'), 'new');
  assert.equal(await project.sh('git -C ops worktree list | wc -l'), '1');
});

test("the reads of a service's ready function are not conflicts", async (t) => {
  const project = new Project(t);
  project.defer(() => project.runbook('services', 'stop', '@last', 'server'));
  project.write('r.lua', `
    local process, service = require 'process', require 'service'
    recipe {}
    local function is_ready()
      return tonumber(process.sh { 'echo >>polls; wc -l <polls', reads = true }.text) % 2 == 0
    end
    step('start', function()
      service.start { 'sleep', '600', name = 'server', ready = { is_ready, every = '10ms' } }
      process.run { 'rm', 'online' }
    end)`);
  await project.exits(1, 'run', 'r.lua');
  project.write('online', '');
  await project.exits(0, 'resume');
});

test('teranode: a plan does not warn about the node that it would stop', async (t) => {
  const project = new Project(t);
  const folder = project.path('teranode/regtest');
  project.defer(() => project.runbook('services', 'stop', '@last', 'regtest.blockchain'));
  project.write('teranode/regtest/node.json',
    JSON.stringify({ name: 'regtest', folder, way: 'processes', services: ['blockchain'], cli: [`${folder}/cli`] }));
  project.write('teranode.run', '#!/bin/sh\nsleep 600\nexit\n', 0o755);
  project.write('r.lua', `
    step('start', function()
      require('state').put('teranode/processes/regtest.blockchain', { folder = '${folder}' })
      require('service').start { './teranode.run', name = 'regtest.blockchain', env = { DATADIR = '${folder}/data' } }
    end)`);
  await project.exits(0, 'run', 'r.lua');
  const plan = await project.exits(0, 'plan', join(top, 'recipes/teranode/stop.lua'));
  assert.match(plan, /stop service regtest\.blockchain/);
  assert.doesNotMatch(plan, /warning:/);
});

test('teranode: a plan does not warn about the image that it would replace', async (t) => {
  const project = new Project(t);
  cpSync(join(top, 'recipes/teranode/lib'), project.path('lib'), { recursive: true });
  project.write('image', 'v1');
  project.write('r.lua', `
    local process = require 'process'
    local function list()
      local containers = { { image = process.run { 'cat', 'image', reads = true }.text } }
      return { { metadata = { name = 'rpc' }, spec = { template = { spec = { containers = containers } } } } }
    end
    step('upgrade', function() process.sh 'echo v2 >image' end)
    local miner = { name = 'miner1', list = { { kubernetes = { deployment = 'rpc' } } }, place = { list = list } }
    require('final_check').miners({ miner }, '1s', function() return 'v2' end)`);
  assert.doesNotMatch(await project.exits(0, 'plan', 'r.lua'), /warning:/);
});
