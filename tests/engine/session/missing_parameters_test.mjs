// Required parameters that no source has: the question at a terminal, and the error elsewhere.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

const TOKEN = 'correct-horse';
const BOTH = `count = param.integer { help = 'number of copies' }, token = param.secret {}`;

/** The step `use` writes the parameters, and `check` fails until the file ok exists. */
function projectWith(t, params = BOTH) {
  const project = new Project(t);
  project.write('r.lua', `local p = recipe { params = { ${params} } }
    local sh = require('process').sh
    step('use', { undo = function() sh 'touch undone' end }, function()
      sh { 'echo "$N $T" >>used', env = { N = tostring(p.count), T = p.token }, idempotent = true }
    end)
    step('check', function() sh { 'test -e ok', reads = true } end)`);
  return project;
}

async function type(terminal, label, text) {
  await terminal.expect(label);
  terminal.press(text, 'Enter');
}
const typeToken = (terminal) => type(terminal, 'token (secret) (input is hidden):', TOKEN);

async function failedProject(t) {
  const project = projectWith(t);
  project.write('values', `count=2\ntoken=${TOKEN}\n`);
  await project.exits(1, 'run', 'r.lua', '-P', 'values');
  await project.sh('rm values; touch ok');
  return project;
}

for (const output of ['plain', 'tree']) {
  test(`a terminal asks for each missing parameter until it is valid, and hides a secret: ${output}`, async (t) => {
    const project = projectWith(t);
    project.env.TERM = 'xterm';
    project.write('ok', '');
    const terminal = new TerminalRun(project, ['run', 'r.lua'], output);
    await terminal.shows(/count is missing: number of copies\n.*count \(integer\):/);
    terminal.press('many', 'Enter');
    await terminal.shows(/count must be .*\n.*count \(integer\):/);
    terminal.press('3', 'Enter');
    await terminal.shows(/token \(secret\) \(input is hidden\):/);
    terminal.press(TOKEN, 'Enter');
    await terminal.exits(0);
    assert.equal(project.read('used'), `3 ${TOKEN}\n`);
    assert.ok(!terminal.screen.includes(TOKEN), terminal.screen);
    assert.equal(await project.sh(`grep -rl ${TOKEN} .runbook || true`), '');
  });
}

test('the command to start over has the typed values, but no secret', async (t) => {
  const project = projectWith(t);
  const terminal = new TerminalRun(project, ['run', 'r.lua']);
  await type(terminal, 'count (integer):', '3');
  await typeToken(terminal);
  await terminal.shows(/exit 1\.|your choice:/);
  assert.match(await project.exits(0, 'status'), /runbook run r\.lua -p count=3 --restart/);
});

for (const [name, args, uses] of [
  ['resume', ['resume'], 1],
  ['resume --from', ['resume', '--from', 'use', '--yes'], 2],
  ['undo', ['undo', '@last', '--yes'], 1],
  ['run --restart', ['run', 'r.lua', '--restart', '--yes', '-p', 'count=2'], 2],
]) {
  test(`${name} asks once, and only for the secret`, async (t) => {
    const project = await failedProject(t);
    const terminal = new TerminalRun(project, args);
    await typeToken(terminal);
    await terminal.exits(0);
    assert.deepEqual(project.lines('used'), Array(uses).fill(`2 ${TOKEN}`));
    assert.equal(project.exists('undone'), name === 'undo');
  });
}

test('a cancel that needs no parameters asks for none', async (t) => {
  const terminal = new TerminalRun(await failedProject(t), ['cancel', '@last']);
  await terminal.exits(0);
});

test('a value that makes another parameter optional ends the questions', async (t) => {
  const project = projectWith(t, `count = param.integer { unless = 'token' }, token = param.secret { unless = 'count' }`);
  project.write('r.lua', project.read('r.lua').split('\n')[0]);
  const terminal = new TerminalRun(project, ['run', 'r.lua']);
  await type(terminal, 'count (integer):', '3');
  await terminal.exits(0);
});

test('Ctrl-C at the question starts no run', async (t) => {
  const project = projectWith(t);
  const terminal = new TerminalRun(project, ['run', 'r.lua']);
  await terminal.expect('count (integer):');
  terminal.press('C-c');
  await terminal.expect('RB0103');
  await terminal.exits(2);
  assert.doesNotMatch(await project.exits(0, 'runs'), /r\.lua/);
});

for (const [name, args] of [['--no-input', ['--no-input']], ['another mistake', ['-p', 'cuont=1']]]) {
  test(`a terminal does not ask with ${name}`, async (t) => {
    const terminal = new TerminalRun(projectWith(t), ['run', 'r.lua', ...args]);
    assert.doesNotMatch(await terminal.expect('RB0103'), /\(integer\):/);
    await terminal.exits(2);
  });
}

test('the hint for a missing secret does not suggest -p', async (t) => {
  const project = projectWith(t, 'token = param.secret {}');
  for (const flags of [[], ['-P', 'absent.yaml']]) assert.doesNotMatch(await project.exits(2, 'run', 'r.lua', ...flags), / -p /);
  assert.match(await project.exits(2, 'run', 'r.lua'), /hint: .*-P FILE/);
});
