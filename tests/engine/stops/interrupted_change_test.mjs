// An idempotent call that was interrupted reports a change when it is repeated.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { KUBECONFIG, runbook } from '../../support/project.mjs';
import { StopProject } from './cases.mjs';

const RECIPE = `local k = require('kubectl').cluster { context = 'test', namespace = 'web' }
step('configure', function()
  local applied = k:apply { objects = { { apiVersion = 'v1', kind = 'ConfigMap', metadata = { name = 'app' } } } }
  process.sh { 'if [ -e kill ]; then rm kill; kill -9 $PPID; fi', idempotent = true } -- waits until the apply is committed
  if applied[1].outcome ~= 'unchanged' then effect 'reload' end
end)`;

/** The mock's `apply` runs `first` once, and finds nothing to do afterwards. */
function create(t, first) {
  const project = new StopProject(t);
  project.install('kubectl', `case " $* " in
  *' config view '*) echo '${KUBECONFIG}' ;;
  *' apply '*) if [ ! -e applied ]; then touch applied; ${first}; fi; echo configmap/app unchanged ;;
esac`);
  project.recipe(RECIPE);
  return project;
}

test('a kill during an apply does not lose the reload, nor does a second kill after its repetition', async (t) => {
  for (const isKilledAgain of [false, true]) {
    const project = create(t, 'kill -9 $PPID; exit');
    await project.exits(null, 'run', 'r.lua');
    if (isKilledAgain) {
      project.write('kill', '');
      await project.exits(null, 'resume');
    }
    await project.exits(0, 'resume');
    assert.deepEqual(project.lines('effects'), ['reload']);
  }
});

test('a kill after an apply that changed nothing causes no reload', async (t) => {
  const project = create(t, 'touch kill');
  await project.exits(null, 'run', 'r.lua');
  await project.exits(0, 'resume');
  assert.equal(project.exists('effects'), false);
});

test('an apply that was rejected causes no reload', async (t) => {
  const project = create(t, 'echo "Error from server (Forbidden): no" >&2; exit 1');
  assert.notEqual((await project.runbook('run', 'r.lua')).code, 0);
  await project.exits(0, 'resume');
  assert.equal(project.exists('effects'), false);
});

/** Returns a project whose step reloads if the function of its own module reports a change. */
function withModule(t, body) {
  const project = new StopProject(t);
  project.write('lib/site.lua', `--- Configures the site.
--- @class site
local M = {}
local fs, process = require 'fs', require 'process'
local function run(script) process.sh { script, idempotent = true } end
local KILL = 'if [ -e kill ]; then rm kill; kill -9 $PPID; fi'

--- Writes the configuration.
--- Effect: idempotent
function M.configure()
  ${body}
end

return M`);
  project.recipe(`local site = require 'site'
    step('configure', function() if site.configure().changed then effect 'reload' end end)`);
  return project;
}

// A read does not wait for the journal.
const UNTIL_STEP_IS_STORED = `until '${runbook}' show @last --output json | grep step.started; do sleep 0.05; done`;
const UNLESS_DONE = (rest) => `if fs.exists 'conf' then return { changed = false } end ${rest} return { changed = true }`;

for (const [name, body, code, expected] of [
  ['is killed in its command', UNLESS_DONE("run('touch conf; ' .. KILL)"), null, 'reload\n'],
  ['fails after its command', UNLESS_DONE("run 'touch conf' run 'test -e online'"), 1, 'reload\n'],
  ['reloads by itself after fs.write, and fails', `if fs.write('conf', 'x').changed then run 'test -e online && echo inner >>effects' end
    return {}`, 1, 'inner\n'],
  ['is killed in a read', `process.sh { [[${UNTIL_STEP_IS_STORED}; ]] .. KILL, reads = true } return { changed = false }`, null, ''],
  ['fails in its first command', "run 'test -e online' return { changed = false }", 1, ''],
]) {
  test(`a function of the project's module that ${name} ${expected ? 'does not lose the' : 'causes no'} reload`, async (t) => {
    const project = withModule(t, body);
    project.write('kill', '');
    await project.exits(code, 'run', 'r.lua');
    project.write('online', '');
    await project.exits(0, 'resume');
    assert.equal(project.read('effects'), expected);
  });
}

for (const [name, start, expected] of [
  ['stays true', "step('start', function() service.start { 'sleep', '600', name = 'db' } end)", 'true'],
  ['stays false if nothing was running', '', 'false'],
]) {
  test(`the field stopped of a repeated service.stop ${name}`, async (t) => {
    const project = new StopProject(t);
    await project.fails(`local service = require 'service'\n${start}
      step('stop', function() local result = service.stop 'db' verify() effect(tostring(result.stopped)) end)`);
    await project.exits(0, 'resume');
    assert.deepEqual(project.lines('effects'), [expected]);
  });
}
