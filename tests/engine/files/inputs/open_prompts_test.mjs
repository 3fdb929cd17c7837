// A file is edited while a terminal's prompt is open. The outcome must be that of an edit between two sessions.
import assert from 'node:assert/strict';
import test from 'node:test';

import { PtyRun } from '../../../support/pty_run.mjs';
import { TerminalRun } from '../../../support/terminal_run.mjs';
import { corrected } from './checkout.mjs';
import { InputProject } from './project.mjs';

const PLAN = "local text = step('plan', function() change ':' return fs.read 'conf' end)";
const GATE = "gate('go', { show = { plan = text } })";
const COPY = "fs.copy('conf', 'live')";
const DEPLOY = `step('deploy', function() ${COPY} end)`;
const CHANGED = /conf has changed since "plan" used it/;

async function editAtPrompt(project, key, args = ['run', 'r.lua']) {
  const terminal = new TerminalRun(project, args);
  await terminal.expect('your choice:');
  project.write('conf', 'new');
  terminal.press(key, 'Enter');
  return terminal;
}

const GATES = {
  'a gate': `${GATE} ${DEPLOY}`,
  'a gate inside a step': `step('deploy', function() ${GATE} ${COPY} end)`,
  'a gate after a side effect': `step('build', function() change ':' end) ${GATE} ${DEPLOY}`,
};
for (const [name, steps] of Object.entries(GATES)) {
  test(`${name} does not approve another file than it showed`, async (t) => {
    const project = new InputProject(t, `${PLAN} ${steps}`);
    const terminal = await editAtPrompt(project, 'a');
    await terminal.answer(CHANGED, 'e');
    if (steps.includes('build')) await terminal.answer(/"build" follows/, 'e');
    assert.ok(!project.exists('live'));
    await terminal.answer(/plan.*new/, 'a');
    await terminal.exits(0);
    assert.equal(project.read('live'), 'new');
  });
}

test('a plan that only reads is repeated unasked, and the gate shows it', async (t) => {
  const project = new InputProject(t, `${PLAN.replace("change ':'", '')} ${GATE} ${DEPLOY}`);
  const terminal = await editAtPrompt(project, 'a');
  assert.match(await terminal.expect('your choice:'), /so this resume repeats "plan", "go"[^]*plan.*new/);
  assert.ok(!project.exists('live'));
  terminal.press('a', 'Enter');
  await terminal.exits(0);
  assert.equal(project.read('live'), 'new');
});

test('no other item starts before the answer, and reuse keeps the approval', async (t) => {
  const project = new InputProject(t, `${PLAN} each('deploy', { 1, 2 }, { keep_going = true }, function(number)
    if number == 1 then ${GATE} end ${COPY}
  end)`);
  const terminal = await editAtPrompt(project, 'a');
  assert.match(await terminal.expect('your choice:'), CHANGED);
  assert.ok(!project.exists('live'));
  terminal.press('u', 'Enter');
  await terminal.exits(0);
});

test('a resume notices the edit after the prompt was interrupted', async (t) => {
  const project = new InputProject(t, `${PLAN} ${GATE} ${DEPLOY}`);
  const terminal = await editAtPrompt(project, 'C-c');
  await terminal.expect('exit=');
  await terminal.expect('\nexit ');
  assert.match(await project.exits(11, 'resume', '--approve', 'go'), CHANGED);
});

test('the prompt about a failed command', async (t) => {
  const project = new InputProject(t, `${PLAN} step('deploy', function() process.sh 'grep new conf' end)`);
  await project.exits(1, 'run', 'r.lua');
  const terminal = await editAtPrompt(project, 'y', ['run', 'r.lua', '--continue']);
  await terminal.answer(CHANGED, 'u');
  await terminal.answer(/Run it again/, 'y');
  await terminal.exits(0);
});

test('the prompt about a replay conflict', async (t) => {
  const project = new InputProject(t, `${PLAN} step('deploy', function() change ':' process.sh ':' verify() end)`);
  await project.failAndCorrect({});
  const terminal = await editAtPrompt(project, 'u', ['resume']);
  await terminal.answer(CHANGED, 'u');
  await terminal.answer(/deploy conflicts with its earlier attempt/, 'u');
  await terminal.exits(0);
});

const HARMLESS = {
  'a manual step names the file': "manual('edit', { text = 'Edit conf' })",
  'the run has made the change': `step('edit', function() change 'printf new >conf' end) ${GATE}`,
};
for (const [name, steps] of Object.entries(HARMLESS)) {
  test(`no question: ${name}`, async (t) => {
    const terminal = await editAtPrompt(new InputProject(t, `${PLAN} ${steps} ${DEPLOY}`), 'a');
    await terminal.exits(0);
  });
}

const READERS = {
  step: "step('load', function() change 'cat a b c >/dev/null' end)",
  loop: "each('load', { 'a', 'b', 'c' }, function(name) change(':', name) end)",
};
for (const [name, steps] of Object.entries(READERS)) {
  async function keepsAfterEdit(t, file) {
    const project = new InputProject(t, `${steps} step('check', verify)`, { a: 'old', b: 'old', c: 'old' });
    await project.failAndCorrect({ a: 'new', b: 'new' });
    const terminal = new TerminalRun(project, ['resume']);
    await terminal.expect('your choice:');
    project.write(file, 'newer');
    terminal.press('u', 'Enter');
    return terminal;
  }

  test(`the key that keeps a ${name} does not accept a file that the question has not listed`, async (t) => {
    const terminal = await keepsAfterEdit(t, 'c');
    await terminal.answer(/\bc has changed since/, 'u');
    await terminal.exits(0);
  });

  test(`the key that keeps a ${name} accepts another edit of a listed file`, async (t) => {
    await (await keepsAfterEdit(t, 'a')).exits(0);
  });
}

test('a rejection after the answer is reported in place of the question', async (t) => {
  const project = await corrected(t, PLAN);
  const terminal = new PtyRun(['resume'], { cwd: project.root, env: project.env });
  project.defer(() => terminal.close());
  await terminal.waits();
  await project.sh('git switch -qc other');
  terminal.type('u');
  assert.equal(await terminal.exitCode(), 12);
  assert.match(terminal.output, /RB1235[^]*on the branch other[^]*--reuse plan/);
});
