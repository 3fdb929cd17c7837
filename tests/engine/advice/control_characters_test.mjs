// A printed command is one printable line, and gives a parameter the same value again.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';

const VALUE = "one\ntwo\r\tthree\x1b[31m it's \\n \\' \x017 100%0A é";
const CONTROL = /\p{Cc}/u;

// The failure follows a step that has used the parameter, so the reports offer to start again.
const RECIPE = `local p = recipe { params = { t = param.string {} } }
  local fs = require 'fs'
  step('write', function() fs.write('seen', p.t) end)
  step('check', function() if not fs.exists 'ready' then fail 'not ready' end end)`;

const printedBy = (code, ...args) => (project) => project.exits(code, ...args);

const VIEWS = {
  status: { show: printedBy(0, 'status') },
  'the Markdown report': { show: printedBy(0, 'report', '--format', 'markdown') },
  'the rejection of a second run': { show: (project, value) => project.exits(12, 'run', 'r.lua', '-p', `t=${value}`) },
  ...Object.fromEntries(['plain', 'tree', 'github'].map((format) => [`the failure report in ${format}`, { format }])),
};

async function expectSameValue(t, { format = 'plain', show }, value) {
  const project = new Project(t);
  project.install('runbook', `exec '${runbook}' "$@"`);
  project.write('r.lua', RECIPE);
  const failure = await project.exits(1, 'run', 'r.lua', '-p', `t=${value}`, '--output', format);
  const output = show ? await show(project, value) : failure;
  const commands = output.match(/(?<=^ *)runbook run .*--restart.*/gm);
  assert.ok(commands, output);
  for (const command of commands) assert.doesNotMatch(command, CONTROL);
  await project.sh('rm seen; touch ready');
  const restarted = await project.start('bash', '-c', commands[0]).ended;
  assert.equal(restarted.code, 0, restarted.output);
  assert.equal(project.read('seen'), value);
}

for (const [name, view] of Object.entries(VIEWS)) {
  test(`the command in ${name} keeps control characters, quotes and backslashes`, (t) => expectSameValue(t, view, VALUE));
}

test('a command keeps an 8-bit control character', (t) => expectSameValue(t, VIEWS.status, 'é\x9b1m'));

test("the options after such a word in a recipe's hint are read", async (t) => {
  const project = new Project(t);
  project.write('r.lua', String.raw`step('pay', function() require('process').sh 'true' end)
    step('check', function() fail { 'no', hint = [[run: runbook resume -p $'t=a\' b\n' --rerun pay]] } end)`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /the hint's --rerun repeats/);
});

test('a secret is masked inside a word with control characters', async (t) => {
  const secret = "hunter'\\\x1bZq81x";
  const project = new Project(t, { KEY: secret });
  project.write('r.lua', `secret('key', { env = 'KEY' })\n${RECIPE}`);
  for (const before of ['a\n', 'é\x9b']) {
    const { output } = await project.runbook('run', 'r.lua', '--fresh', '-p', `t=${before}${secret}`);
    const views = [output, await project.exits(0, 'status'), await project.exits(0, 'report', '--format', 'markdown')];
    for (const view of views) assert.doesNotMatch(view, /hunter|Zq81x/);
  }
  assert.equal(await project.sh('grep -rlE "hunter|Zq81x" .runbook || :'), '');
});
