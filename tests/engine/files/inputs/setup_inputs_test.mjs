// Corrections of a file that `setup` reads.
import assert from 'node:assert/strict';
import test from 'node:test';

import { corrected } from './checkout.mjs';

const READ = "local conf = setup(function() return fs.read '.env' end)";
const WRITE = "step('write', function() fs.write('out', conf) end)";
const CORRECT = 'printf new >.env';
const FILES = { '.env': 'old' };

test('a resume asks about the finished steps after the read, and its first answer applies the change', async (t) => {
  const project = await corrected(t, `step('early', function() end) ${READ} ${WRITE}`, CORRECT, FILES);
  const finding = /\.env has changed since the recipe read it before "write"/;
  assert.match(await project.exits(0, 'resume', '--dry-run'), finding);
  const report = await project.exits(11, 'resume');
  assert.match(report, finding);
  assert.doesNotMatch(await project.applyChange(report), /warning/);
  assert.equal(project.read('out'), 'new');
});

for (const [name, [steps, correction, ...flags]] of Object.entries({
  'the same content': [`${READ} ${WRITE}`, CORRECT.replace('new', 'old')],
  'no finished step after the read': [`step('early', function() end) ${READ}`, CORRECT],
  'a step that is repeated': [`${READ} ${WRITE}`, CORRECT, '--rerun', 'write'],
  "the run's own change": [`${READ} step('bump', function() change 'printf new >.env' end)`, ':'],
  "a step with on_replay = 'reuse'": [`${READ} step('s', { on_replay = 'reuse' }, function() end)`, CORRECT],
})) {
  test(`no question for ${name}`, async (t) => {
    const project = await corrected(t, steps, correction, FILES);
    assert.doesNotMatch(await project.exits(0, 'resume', ...flags), /setup read/);
  });
}
