// An upgrade replaces the program and its installed recipe while a run of the last release is unfinished.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../../support/project.mjs';
import { releasedProgram } from '../../../support/released.mjs';

function install(project, program, { version, first = 'create' }) {
  project.write('usr/share/runbook/recipes/shop/lib/words.lua', `return { suffix = '${version}' }`);
  project.write('usr/share/runbook/recipes/shop/up.lua', `recipe { edition = 4 }
local sh, words = require('process').sh, require 'words'
local function act(word) sh('echo ' .. word .. words.suffix .. ' >>ledger') end
step('${first}', function() act '${first}' return ${version} end)
each('node', { 'a', 'b' }, function(name) act(name) return ${version} end)
step('join', function()
  for _, name in ipairs(sh({ 'echo c', reads = true, decode = 'lines' }).value) do step(name, function() act(name) end) end
  sh { 'test -e ready', reads = true }
end)
step('announce', function() act 'announce' end)`);
  return project.sh(`mkdir -p usr/bin; ln -f '${program}' usr/bin/runbook || cp -f '${program}' usr/bin/runbook`);
}

/** Returns a function that runs the upgraded program, and checks its exit code and the ledger. */
async function upgraded(t, recipe) {
  const project = new Project(t);
  async function expect(expected, command, ledger) {
    const { code, output } = await project.start('sh', '-c', `mkdir -p work; cd work; ../usr/bin/runbook ${command}`).ended;
    assert.equal(code, expected, output);
    assert.equal(project.lines('work/ledger').join(' '), ledger);
    return output;
  }
  await install(project, releasedProgram, { version: 1 });
  await expect(1, 'run recipes/shop/up.lua', 'create1 a1 b1 c1');
  await project.sh('rm usr/bin/runbook; touch work/ready');
  await install(project, runbook, recipe);
  return expect;
}

test('a recipe that keeps its steps continues without a question or a warning', async (t) => {
  const expect = await upgraded(t, { version: 2 });
  assert.doesNotMatch(await expect(0, 'resume', 'create1 a1 b1 c1 announce2'), /warning/);
});

test('a recipe that has lost recorded work stops before it acts', async (t) => {
  const expect = await upgraded(t, { version: 2, first: 'prepare' });
  assert.match(await expect(12, 'resume', 'create1 a1 b1 c1'), /RB1208[^]*does not request: "create"/);
  await expect(0, 'resume --same prepare=create', 'create1 a1 b1 c1 announce2');
});

test('the stop after such an upgrade offers a new run', async (t) => {
  const expect = await upgraded(t, { version: 2, first: 'prepare' });
  const [, command] = (await expect(12, 'resume', 'create1 a1 b1 c1')).match(/^ *runbook (run .* --restart.*)$/m);
  await expect(0, command, 'create1 a1 b1 c1 prepare2 a2 b2 c2 announce2');
});
