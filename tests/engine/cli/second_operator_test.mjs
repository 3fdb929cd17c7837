// A colleague continues a run while a question about it waits at a terminal.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

const ALL = ['first', 'second', 'third'];

/** Returns a project whose run has paid `first`, and can now pay the others. */
async function failedRun(t) {
  const project = new Project(t);
  project.write('r.lua', `local sh = require('process').sh
    group('pay', function()
      for _, name in ipairs { 'first', 'second', 'third' } do
        step(name, { undo = function() sh('echo undo ' .. name .. ' >>effects') end }, function()
          sh { 'test -e online -o $NAME = first', env = { NAME = name }, reads = true }
          sh('echo ' .. name .. ' >>effects')
        end)
      end
    end)\n`);
  await project.exits(1, 'run', 'r.lua');
  project.write('online', '');
  return project;
}

const QUESTIONS = [
  { args: ['resume', '--rerun', 'pay'], text: 'Repeat these calls? [y/N]', keys: ['y'], alone: ['first', ...ALL] },
  { args: ['undo', '@last'], text: 'Undo? [y/N]', keys: ['y'], alone: ['first', 'undo first'] },
  { args: ['run', 'r.lua'], text: '[s]how:', keys: ['n', 'Enter'], alone: ['first', ...ALL] },
  { args: ['run', 'r.lua'], text: '[s]how:', keys: ['c', 'Enter'] },
  { args: ['run', 'r.lua'], text: '[s]how:', keys: ['r', 'Enter'], alone: ALL },
];

for (const { args, text, keys, alone } of QUESTIONS) {
  const asking = async (project) => {
    const terminal = new TerminalRun(project, args);
    await terminal.expect(text);
    return terminal;
  };

  test(`${args.join(' ')}: the answer ${keys[0]} is rejected if the run has continued`, async (t) => {
    const project = await failedRun(t);
    const terminal = await asking(project);
    await project.exits(0, 'resume');
    terminal.press(...keys);
    assert.match(await terminal.expect('exit '), /RB3802/);
    assert.deepEqual(project.lines('effects'), ALL);
  });

  if (!alone) continue;
  test(`${args.join(' ')}: the answer ${keys[0]} applies if the colleague has only read the run`, async (t) => {
    const project = await failedRun(t);
    const terminal = await asking(project);
    await project.exits(0, 'show', '@last');
    terminal.press(...keys);
    await terminal.exits(0);
    assert.deepEqual(project.lines('effects'), alone);
  });
}
