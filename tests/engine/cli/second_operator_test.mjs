// A colleague continues a run while a question about it waits at a terminal.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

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

const AGAIN = ['first', ...ALL];
const CHOICE = 'your choice:';
/** Starts a later run, which succeeds. */
const laterRun = (project) => project.exits(0, 'run', 'r.lua', '--fresh');
async function otherRecipe(project) {
  project.write('other.lua', "step('other', function() end)");
  await project.exits(0, 'run', 'other.lua');
}

const QUESTIONS = [
  { args: ['resume', '--rerun', 'pay'], text: 'Repeat these calls? [y/N]', keys: ['y'], effects: AGAIN },
  { args: ['resume', '--from', 'pay'], text: 'Rewind and resume? [y/N]', keys: ['y'], effects: AGAIN },
  { args: ['rewind', '@last', '--to', 'pay'], output: null, text: 'Rewind? [y/N]', keys: ['y'], effects: ['first'] },
  { args: ['resume', '-p', 'tag=2'], text: CHOICE, keys: ['u', 'Enter'], effects: ALL },
  { args: ['resume'], before: otherRecipe, text: CHOICE, keys: ['r', 'Enter'], effects: ALL },
  { args: ['resume', '@failed'], before: laterRun, text: CHOICE, keys: ['c', 'Enter'], effects: [...AGAIN, 'second', 'third'] },
  { args: ['undo', '@failed'], before: laterRun, text: CHOICE, keys: ['c', 'Enter'], effects: [...AGAIN, 'undo first'] },
  { args: ['undo', '@last'], text: 'Undo? [y/N]', keys: ['y'], effects: ['first', 'undo first'] },
  { args: ['run', 'r.lua', '--restart'], text: 'start a new run? [y/N]', keys: ['y'], effects: AGAIN },
  { args: ['run', 'r.lua'], text: 'sh[o]w:', keys: ['w', 'Enter'], effects: AGAIN },
  { args: ['run', 'r.lua'], text: 'sh[o]w:', keys: ['r', 'Enter'], effects: ALL },
];

for (const { args, output = 'plain', before, text, keys, effects } of QUESTIONS) {
  test(`${args.join(' ')}: a colleague can only read the run until the answer ${keys[0]}`, async (t) => {
    const project = await failedRun(t);
    const [run] = (await project.exits(0, 'status')).match(/\b[0-9a-f]{4}-[a-z]+-[a-z]+\b/);
    await before?.(project);
    const terminal = new TerminalRun(project, args, output);
    await terminal.expect(text);
    await project.exits(20, 'resume', run, '--accept-changes');
    await project.exits(0, 'show', run);
    terminal.press(...keys);
    await terminal.exits(0);
    assert.deepEqual(project.lines('effects'), effects);
  });
}
