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

const command = (script, options = '') => `local conf = setup(function() return process.sh { '${script}', reads = true, ${options} }.text end)`;
const FIRST_LINE = command('head -n 1 conf');

test("a tracked file that a command has read asks once the setup's result differs", async (t) => {
  const project = await corrected(t, `step('early', function() end) ${FIRST_LINE} ${WRITE}`, 'rm online; echo other >>conf', { conf: 'old\n' });
  await project.exits(1, 'resume');
  project.writeAll({ online: '', conf: 'new\n' });
  const finding = /conf has changed since the recipe read it before "write"/;
  assert.match(await project.exits(0, 'resume', '--dry-run'), finding);
  const report = await project.exits(11, 'resume');
  assert.match(report, finding);
  await project.applyChange(report);
  assert.equal(project.read('out'), 'new');
});

test('a loop whose keys are positions does not continue with a list that a command has read anew', async (t) => {
  const loop = `local names = {} for name in conf:gmatch '%w+' do names[#names + 1] = name end
    each('pay', names, { key = function(_, index) return index end }, function(name) process.sh('echo ' .. name .. ' >>out') end)`;
  const project = await corrected(t, `${command('cat conf')} ${loop}`, 'echo new a b >conf', { conf: 'a b' });
  assert.match(await project.exits(11, 'resume'), /conf has changed/);
  assert.deepEqual(project.lines('out'), ['a', 'b']);
});

for (const [name, [steps, correction]] of Object.entries({
  'an edit that leaves the result as it was': [`${FIRST_LINE} ${WRITE}`, 'echo other >>conf'],
  'such an edit of a file that two setups read': [`${command('head -c 1 conf')} ${FIRST_LINE} ${WRITE}`, 'echo other >>conf'],
  'another result from the same file': [`${command('cat conf; ls -d online || :')} ${WRITE}`, ':'],
  "the run's own change": [`${FIRST_LINE} ${WRITE} step('bump', function() change 'echo new >conf' end)`, ':'],
  'an untracked file': [`${command('cat .env')} ${WRITE}`, CORRECT],
  'a file that is read with keep': [`${command('cat conf', "keep = 'token'")} step('s', function() change ':' end)`, 'echo new-token >conf'],
  'a file that only Git has compared': [`step('touch', function() change 'touch -t 200001010000 conf' end) ${command('git status -s')} ${WRITE}`, 'echo new-token >conf'],
})) {
  test(`a command in setup causes no question for ${name}`, async (t) => {
    const project = await corrected(t, steps, correction, { ...FILES, conf: 'old-token\n' });
    assert.doesNotMatch(await project.exits(0, 'resume', '--dry-run'), /the recipe read it/);
    await project.exits(0, 'resume');
  });
}
