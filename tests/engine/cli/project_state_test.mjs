// Things that outlive a run: keys of the project state, services, and locks.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';

const PUT = "step('put', function() require('state').put('app/address', '0x01') require('state').put('app/other', {}) end)";
const GET = `local state = require 'state'
output(step('get', function()
  local keys = {}
  for key in pairs(state.list 'app/') do keys[#keys + 1] = key end
  return { address = state.get('app/address', 'absent'), keys = table.concat(keys, ' ') }
end))`;

test('a removed key is absent, keeps its history, and can be written again', async (t) => {
  const project = new Project(t);
  project.write('put.lua', PUT);
  project.write('get.lua', GET);
  await project.exits(0, 'run', 'put.lua');
  assert.match(await project.exits(0, 'state', 'remove', 'app/address'), /Removed app\/address .* Its value was 0x01/);
  assert.match(await project.exits(0, 'status', '@last'), /put\.lua/);
  assert.doesNotMatch(await project.exits(0, 'state'), /app\/address/);
  assert.match(await project.exits(0, 'state', 'app/address', '--history'), /\(removed\)[^]*0x01/);
  assert.match(await project.exits(2, 'state', 'app/address'), /was removed[^]*runbook state app\/address --history/);
  assert.match(await project.exits(2, 'state', 'remove', 'app/address'), /was removed/);
  assert.match(await project.exits(0, 'run', 'get.lua'), /address\W+absent\s+keys\W+app\/other\s/);
  assert.match(await project.exits(0, 'runs'), /\(state remove\)/);
  await project.exits(0, 'doctor');
  await project.exits(0, 'run', 'put.lua');
  assert.equal(await project.exits(0, 'state', 'app/address'), '0x01\n');
});

test('state remove rejects a missing or mistyped key, and a key named remove still prints', async (t) => {
  const project = new Project(t);
  project.write('put.lua', PUT);
  await project.exits(0, 'run', 'put.lua');
  assert.match(await project.exits(2, 'state', 'remove'), /a key is required/);
  assert.match(await project.exits(2, 'state', 'remove', 'app/adress'), /did you mean app\/address/);
  assert.match(await project.exits(2, 'state', 'delete', 'app/address'), /runbook state remove KEY/);
  assert.equal(await project.exits(0, 'state', 'app/address'), '0x01\n');
  project.write('remove.lua', "step('put', function() require('state').put('remove', 'a value') end)");
  await project.exits(0, 'run', 'remove.lua');
  assert.equal(await project.exits(0, 'state', 'remove'), 'a value\n');
});

test('state remove is rejected while a run executes, and names an unfinished run that wrote the key', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `${PUT}
step('remove', function()
  fail(require('process').run({ [[${runbook}]], 'state', 'remove', 'app/address', reads = true, check = false }).stderr)
end)`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /cannot change the project state while run \S+ is executing/);
  assert.match(await project.exits(0, 'state', 'remove', 'app/address'), /Unfinished run \S+ wrote this key/);
  assert.match(await project.exits(1, 'resume'), /Resuming run \S+ of r\.lua/);
});

test('a run reads and stops the service of another run', async (t) => {
  const project = new Project(t);
  project.write('start.lua', `step('start', function()
  require('service').start { 'sh', '-c', 'echo hello; exec sleep 60', name = 'web', ready = { log = 'hello' } }
  require('state').put('web', true)
end)`);
  project.write('stop.lua', `local service = require 'service'
output(step('stop', function()
  local run = require('state').list('web').web.run
  local seen = {
    service.status({ 'web', run = run }).running, service.logs({ 'web', run = run })[1],
    service.stop({ 'web', run = run }).stopped, service.status({ 'web', run = run }).supervised,
    service.status({ 'db', run = run }).running, service.stop({ 'web', run = '0000-no-such' }).stopped,
    select(2, pcall(service.stop, { 'web', run = '../' .. run })).message,
  }
  return { seen = require('json').encode(seen) }
end))`);
  await project.exits(0, 'run', 'start.lua');
  assert.match(await project.exits(0, 'run', 'stop.lua'), /\[true,"hello",true,false,false,false,".*not a full run ID/);
  assert.doesNotMatch(await project.exits(0, 'services', 'start.lua'), /running/);
});

test('--fresh is offered only where the lock of the unfinished run allows it', async (t) => {
  const project = new Project(t);
  const recipe = (lock) => `recipe { params = { site = param.string {} }, lock = ${lock} }
    step('a', function() require('process').sh 'true' fail 'no' end)`;
  project.write('constant.lua', recipe("'one'"));
  project.write('by_site.lua', recipe('function(p) return p.site end'));
  for (const [file, offeredForOtherSite] of [['constant.lua', false], ['by_site.lua', true]]) {
    await project.exits(1, 'run', file, '-p', 'site=a');
    const blocked = await project.exits(12, 'run', file, '-p', 'site=a');
    assert.doesNotMatch(blocked, /--fresh/);
    assert.match(blocked, /Or cancel it\.\n.*\n +And then start\.\s+runbook run \S+ -p site=a/);
    assert.doesNotMatch(await project.exits(12, 'run', file), /--fresh/);
    assert.equal((await project.exits(12, 'run', file, '-p', 'site=b')).includes('--fresh'), offeredForOtherSite);
  }
});
