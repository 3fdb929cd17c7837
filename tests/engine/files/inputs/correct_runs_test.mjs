// A correct run ends without a warning, and an approver sees the warnings of a run that has some.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { TerminalRun } from '../../../support/terminal_run.mjs';
import { serve } from '../../web/server.mjs';
import { checkout, COMMIT, corrected } from './checkout.mjs';
import { planIn } from './project.mjs';

const FIX = `printf new >conf; git add conf; ${COMMIT} -m fix`;
const reading = (script) => `step('changes', function() return process.sh({ [[${script}]], reads = true }).text end)`;
const CHANGELOG = `local changes = ${reading('git log --format=%B')} step('write', function() fs.write('out', changes) end)`;
const OLD_HISTORY = /"changes" ran while Git was used, before HEAD moved/;
const status = async (project) => JSON.parse(await project.exits(0, 'status', '--output', 'json'));

describe('a committed fix is an opening note, which status keeps', { concurrency: 2 }, () => {
  const OTHER = `git init -q bin/other; cd bin/other; ${COMMIT}`;
  for (const [name, steps] of Object.entries({
    'no step has run git': reading('echo digit log'),
    'git did not open HEAD': reading('git --version'),
    'git ran in another repository': `step('s', function() change '${OTHER}'
      process.run { 'git', 'log', cwd = 'bin/other', reads = true } process.run { 'git', '-C', 'bin/other', 'log', reads = true } end)`,
    'only the failed step has run git': "step('s', function() process.run { 'git', 'log', reads = true } verify() end)",
  })) {
    test(name, async (t) => {
      const project = await corrected(t, steps, FIX);
      const output = await project.exits(0, 'resume');
      assert.match(output, /the Git commit was \w{12} and is now/);
      assert.doesNotMatch(output, /warning/);
      assert.deepEqual((await status(project)).warnings.map(({ kind }) => kind), ['changed_commit']);
    });
  }
});

describe('a kept step that has run git stops the resume, and the plan repeats it', { concurrency: 2 }, () => {
  for (const [name, steps] of Object.entries({
    'a script': reading('echo "$(git -c color.ui=never log --format=%B)"'),
    'the git module': "step('changes', function() return require('git').run { 'log', '--format=%B', reads = true }.text end)",
  })) {
    test(name, async (t) => {
      const project = await corrected(t, `local changes = ${steps} step('write', function() fs.write('out', changes) end)`, FIX);
      const report = await project.exits(11, 'resume');
      assert.match(report, OLD_HISTORY);
      assert.doesNotMatch(await project.applyChange(report), /warning/);
      assert.match(project.read('out'), /fix/);
    });
  }
});

for (const answer of ['--reuse', '--rerun']) {
  test(`a finished call of the failed step has run git, and ${answer} answers`, async (t) => {
    const project = await corrected(t, "step('s', function() process.sh 'git log --format=%B >out' verify() end)", `${FIX}; rm online`);
    const report = await project.exits(11, 'resume');
    assert.match(report, /"s" ran while Git was used, before HEAD moved/);
    await project.follow(1, planIn(report).replace('--ANSWER', answer));
    project.write('online', '');
    await project.exits(0, 'resume');
    assert.equal(project.read('out').includes('fix'), answer !== '--reuse');
  });
}

test('a fix that is applied at once, or taken back, leaves no warning', async (t) => {
  const applied = await corrected(t, CHANGELOG, FIX);
  assert.doesNotMatch(await applied.exits(0, 'resume', '--from', 'changes', '--yes'), /warning/);
  const reverted = await corrected(t, CHANGELOG, `${FIX}; rm online`);
  assert.match(await reverted.exits(11, 'resume'), OLD_HISTORY);
  await reverted.sh('git reset -q --hard HEAD~; touch online');
  assert.doesNotMatch(await reverted.exits(0, 'resume'), /warning/);
});

test("a gate shows the run's warnings above its answers", async (t) => {
  const project = await checkout(t, `${reading('git rev-parse HEAD')} step('check', verify) gate 'go'`);
  await project.failAndCorrect({});
  await project.sh(FIX);
  assert.match(await project.exits(10, 'resume', '--reuse', 'changes'), /^ +warning +changes: its result still [^]*runbook approve/m);

  const server = await serve(project);
  const { run } = await status(project);
  const page = await server.shows(run, /its result still [^]*Approve…/);
  assert.doesNotMatch(page, /Approve…[^]*its result still /);
  assert.match((await server.form(run, 'approve', await server.waitingStep(run))).html, /its result still [^]*>Approve</);

  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/Warning: changes: its result still [^]*\[a\]pprove/, 'a');
  await terminal.exits(0);
});

test('an edit of a file that only the failed step has read gets no note', async (t) => {
  const project = await checkout(t, "step('first', function() change ':' end) step('load', function() change 'cat conf' verify() end)", { conf: 'old', other: 'old' });
  await project.failAndCorrect({ conf: 'new' });
  await project.sh('rm online');
  assert.doesNotMatch(await project.exits(1, 'resume'), /uncommitted/);
  project.writeAll({ other: 'new', online: '' });
  assert.match(await project.exits(0, 'resume'), /uncommitted changes are different/);
});

test('a resume after --until does not mention the option', async (t) => {
  const project = await checkout(t, "step('a', function() end) step('b', function() end) step('c', function() end)");
  await project.exits(0, 'run', 'r.lua', '--until', 'a');
  assert.match(await project.exits(0, 'resume', '--until', 'b'), /--until was a and is now b/);
  assert.doesNotMatch(await project.exits(0, 'resume'), /--until/);
});

test('setup reads back a secret that a step has written, without a note for the author', async (t) => {
  const project = await corrected(t, `setup(function() return fs.exists 'out' and fs.read 'out' ~= '' end)
    step('write', function()
      fs.write('out', process.run { 'cat', 'login.json', decode = 'json', keep = { '' }, reads = true }.value.key)
    end)`, ':', { 'login.json': '{"key":"f00dfeedf00dfeed"}' });
  assert.doesNotMatch(await project.exits(0, 'resume'), /add plain =/);
});

test("the run's own commit gets no note", async (t) => {
  const project = await corrected(t, `step('s', function() process.sh '${COMMIT}' end)`, ':');
  assert.doesNotMatch(await project.exits(0, 'resume'), /commit|warning/);
});

test('a step that has only committed is not outdated by a later commit, and has no idempotency key', async (t) => {
  const project = await checkout(t, `step('bump', function() fs.write('version', '2') end)
    step('commit', function() require('git').commit('release', { files = { 'version' } }) end) step('check', verify)`);
  await project.sh('git config user.name a; git config user.email a@example.com');
  await project.failAndCorrect({});
  assert.doesNotMatch(await project.exits(2, 'resume', '--from', 'bump'), /idempotency/);
  await project.sh(FIX);
  assert.doesNotMatch(await project.exits(0, 'resume'), /warning/);
});
