// A colleague acts on a run while a question about it waits at a terminal.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { cases, StopProject } from '../stops/cases.mjs';

const ALL = ['first', 'second', 'third'];

/** Returns a project whose run has paid `first`, and can now pay the others. */
async function failedRun(t) {
  const project = new Project(t);
  project.write('r.lua', `local p = recipe { params = { tag = param.string { default = '1' } } }
    local sh = require('process').sh
    group('pay', function()
      for _, name in ipairs { 'first', 'second', 'third' } do
        step(name, { undo = function() sh('echo undo ' .. name .. ' >>effects') end }, function()
          sh { 'test -e online -o $NAME = first', env = { NAME = name }, reads = true }
          sh { 'echo ' .. name .. ' >>effects', env = { TAG = p.tag } }
        end)
      end
    end)\n`);
  await project.exits(1, 'run', 'r.lua');
  project.write('online', '');
  return project;
}

const latestRun = async (project) => JSON.parse(await project.exits(0, 'status', '-o', 'json')).run;
const stateOf = async (project, run) => JSON.parse((await project.runbook('status', run, '-o', 'json')).stdout).state;

/** Checks that the commands which need the run for themselves are rejected, and that it can be read. */
async function assertOnlyReadable(project, run) {
  for (const args of [['resume', run, '--accept-changes'], ['cancel', run, '--force']]) await project.exits(20, ...args);
  await project.exits(0, 'show', run);
}

/** Starts a command that must wait for the answer. */
async function waitingCommand(project, ...args) {
  const command = project.start(runbook, ...args);
  await waitUntil(() => /Waiting for .* may be asking a question/.test(command.output), { process: command });
  return command;
}

const AGAIN = ['first', ...ALL];
const CHOICE = 'your choice:';
const RESTART = 'start a new run? [y/N]';
const REWIND = 'Rewind and resume? [y/N]';
/** Starts a later run, which succeeds. */
const laterRun = (project) => project.exits(0, 'run', 'r.lua', '--fresh');
async function otherRecipe(project) {
  project.write('other.lua', "step('other', function() end)");
  await project.exits(0, 'run', 'other.lua');
}

/** `replies` has the text of each question, and then the keys that answer it. */
const QUESTIONS = [
  { args: ['resume', '--rerun', 'pay'], replies: [['Repeat these calls? [y/N]', 'y']], effects: AGAIN },
  { args: ['resume', '--from', 'pay'], replies: [[REWIND, 'y']], effects: AGAIN },
  { args: ['rewind', '@last', '--to', 'pay'], output: null, replies: [['Rewind? [y/N]', 'y']], effects: ['first'] },
  { args: ['resume', '-p', 'tag=2'], replies: [[CHOICE, 'u', 'Enter']], effects: ALL },
  { args: ['resume'], before: otherRecipe, replies: [[CHOICE, 'r', 'Enter']], effects: ALL },
  { args: ['resume', '@failed'], before: laterRun, replies: [[CHOICE, 'c', 'Enter']], effects: [...AGAIN, 'second', 'third'] },
  { args: ['undo', '@failed'], before: laterRun, replies: [[CHOICE, 'c', 'Enter']], effects: [...AGAIN, 'undo first'] },
  { args: ['undo', '@last'], replies: [['Undo? [y/N]', 'y']], effects: ['first', 'undo first'] },
  { args: ['run', 'r.lua', '--restart'], replies: [[RESTART, 'y']], effects: AGAIN },
  { args: ['run', 'r.lua', '--restart'], replies: [[RESTART, 'n']], code: 12, effects: ['first'] },
  { args: ['run', 'r.lua'], replies: [['sh[o]w:', 'w', 'Enter']], effects: AGAIN },
  { args: ['run', 'r.lua'], replies: [['sh[o]w:', 'r', 'Enter']], effects: ALL },
  { args: ['run', 'r.lua'], replies: [['sh[o]w:', 'b', 'Enter'], [RESTART, 'y']], effects: AGAIN },
  { args: ['run', 'r.lua'], replies: [['sh[o]w:', 'o', 'Enter'], ['sh[o]w:', 'r', 'Enter']], effects: ALL },
  { args: ['run', 'r.lua', '-p', 'tag=2'], replies: [['sh[o]w:', 'r', 'Enter']], effects: ALL },
];

describe('before a session', { concurrency: 2 }, () => {
  for (const { args, output = 'plain', before, replies, code = 0, effects } of QUESTIONS) {
    test(`${args.join(' ')}: a colleague can only read the run until the answer ${replies[0][1]}`, async (t) => {
      const project = await failedRun(t);
      const run = await latestRun(project);
      await before?.(project);
      const terminal = new TerminalRun(project, args, output);
      for (const [text, ...keys] of replies) {
        await terminal.expect(text);
        await assertOnlyReadable(project, run);
        terminal.press(...keys);
      }
      await terminal.exits(code);
      assert.deepEqual(project.lines('effects'), effects);
    });
  }

  for (const [args, key, code, state, effects] of [
    [['skip', '@last', 'pay/second', '--reason', 'paid by hand'], 'y', 0, 'ok', ['first', 'first', 'third']],
    [['cancel', '@last'], 'y', 143, 'cancelled', ['first']],
    [['cancel', '@last'], 'n', 12, 'cancelled', ['first']],
  ]) {
    test(`${args[0]} waits for the answer ${key}, and takes effect before any step`, async (t) => {
      const project = await failedRun(t);
      const terminal = new TerminalRun(project, ['resume', '--from', 'pay']);
      await terminal.expect(REWIND);
      const colleague = await waitingCommand(project, ...args);
      terminal.press(key);
      await terminal.exits(code);
      assert.equal((await colleague.ended).code, 0, colleague.output);
      assert.deepEqual([await stateOf(project, '@last'), project.lines('effects')], [state, effects]);
    });
  }

  test('an approval does not count for a gate that the answer reopens', async (t) => {
    const project = new StopProject(t);
    project.recipe("step('plan', function() effect 'plan' end) gate 'review' step('apply', function() effect 'apply' end)");
    await project.exits(10, 'run', 'r.lua');
    const terminal = new TerminalRun(project, ['resume', '--from', 'plan']);
    await terminal.expect(REWIND);
    const colleague = await waitingCommand(project, 'approve', '@last', 'review');
    terminal.press('y');
    assert.notEqual((await colleague.ended).code, 0, colleague.output);
    await terminal.answer(/review is waiting/, 'x');
    await terminal.exits(10);
    assert.deepEqual(project.lines('effects'), ['plan', 'plan']);
  });

  test('a cancel that has given up waiting has no later effect', async (t) => {
    const project = await failedRun(t);
    const terminal = new TerminalRun(project, ['resume', '--from', 'pay']);
    await terminal.expect(REWIND);
    assert.match(await project.exits(20, 'cancel', '@last'), /Nothing was changed/);
    terminal.press('y');
    await terminal.exits(0);
    assert.deepEqual(project.lines('effects'), AGAIN);
  });
});

async function killedInCall(project) {
  project.recipe("step('s', function() process.sh 'echo paid >>effects; kill -9 $PPID' effect 'receipt' end)");
  await project.exits(null, 'run', 'r.lua');
  return ['resume'];
}
const stopAt = (kind) => (project) => cases[kind].prepare(project, true);

const SESSION_QUESTIONS = [
  { name: 'a conflict', prepare: stopAt('repeated_change'), keys: ['u', 'Enter'], effects: ['load'] },
  { name: 'an unknown outcome', prepare: killedInCall, keys: ['m', 'Enter'], result: true, effects: ['paid'] },
  { name: 'a changed variable', prepare: stopAt('changed_variable'), keys: ['y', 'Enter'], effects: ['build', 'deploy'] },
  { name: 'untracked files', prepare: stopAt('untracked_files'), keys: ['c', 'Enter'], effects: ['deploy'] },
  { name: 'a failed command', prepare: stopAt('failed_command'), keys: ['y', 'Enter'], effects: ['paid', 'paid', 'receipt'] },
  { name: 'a changed secret', prepare: stopAt('changed_secret'), keys: ['u', 'Enter'], effects: ['deploy'] },
  { name: 'a correction', prepare: stopAt('changed_input'), keys: ['e', 'Enter'], effects: ['a', 'c'] },
];

describe('within a session', { concurrency: 2 }, () => {
  async function asking(t, prepare) {
    const project = new StopProject(t);
    const args = await prepare(project);
    const run = await latestRun(project);
    const terminal = new TerminalRun(project, args);
    await terminal.expect(CHOICE);
    return { project, run, terminal };
  }

  for (const { name, prepare, keys, result, effects } of SESSION_QUESTIONS) {
    test(`${name}: a colleague cannot execute the run`, async (t) => {
      const { project, run, terminal } = await asking(t, prepare);
      await assertOnlyReadable(project, run);
      terminal.press(...keys);
      if (result) {
        await terminal.expect('result as JSON');
        terminal.press('Enter');
      }
      await terminal.exits(0);
      assert.deepEqual(project.lines('effects'), effects);
    });

    test(`${name}: no step acts after a colleague's cancel`, async (t) => {
      const { project, run, terminal } = await asking(t, prepare);
      const before = project.lines('effects');
      const colleague = project.start(runbook, 'cancel', run);
      // A question that precedes the session's start must be answered first.
      await waitUntil(() => colleague.hasEnded || colleague.output.includes('Waiting for'), { describe: () => colleague.output });
      if (!colleague.hasEnded) terminal.press(...keys);
      await terminal.exits(143);
      assert.equal((await colleague.ended).code, 0, colleague.output);
      assert.deepEqual([await stateOf(project, run), project.lines('effects')], ['cancelled', before]);
    });
  }

  for (const [name, prepare, verdict, effects] of [
    ['a conflict', stopAt('repeated_change'), 'done', ['load']],
    ['an unknown outcome', killedInCall, 'call-done', ['paid', 'receipt']],
  ]) {
    test(`${name}: a colleague's mark ends the question`, async (t) => {
      const { project, run, terminal } = await asking(t, prepare);
      await project.exits(0, 'mark', run, 's', verdict, '--reason', 'checked');
      await terminal.exits(0);
      assert.deepEqual(project.lines('effects'), effects);
    });
  }
});
