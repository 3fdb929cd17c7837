// A resume with another value for a secret parameter.
import assert from 'node:assert/strict';
import test from 'node:test';

import { applying } from '../../support/advice.mjs';
import { Project } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

async function corrected(t, effect = '', preparation = 'reads = true') {
  const project = new Project(t, { PASS: 'zq81-wrong' });
  project.write('r.lua', `local p = recipe { params = { pass = param.secret { env = 'PASS' }, site = param.string { default = 'a' } } }
    local sh = require('process').sh
    step('prepare', function() sh { 'true', ${preparation} } end)
    step('key', function() sh { 'echo $P >>keys', env = { P = p.pass }, ${effect} } end)
    step('sign', function() sh { 'grep -q right <<<$P', env = { P = p.pass } } end)`);
  await project.exits(1, 'run', 'r.lua');
  project.env.PASS = 'zq81-right';
  return project;
}

test('the report names the recipients of the old value, and its command repeats one', async (t) => {
  const project = await corrected(t);
  const output = await project.exits(12, 'resume');
  assert.match(output, /passed to "key", and possibly/);
  assert.doesNotMatch(output, /zq81/);
  await project.exits(0, ...applying(output).split(' ').slice(1));
  assert.equal(project.read('keys'), 'zq81-wrong\nzq81-right\n');
});

test('the report first names may_change, which answers it', async (t) => {
  const project = await corrected(t);
  assert.match(await project.exits(12, 'resume'), /RB1322.*\n +If it only authenticates, declare the parameter with may_change = true/);
  project.write('r.lua', project.read('r.lua').replace("env = 'PASS'", "env = 'PASS', may_change = true"));
  await project.exits(0, 'resume');
});

test('a terminal can leave, or accept the secret together with an unused parameter', async (t) => {
  const project = await corrected(t);
  const leaving = new TerminalRun(project, ['resume']);
  await leaving.answer(/passed to "key"/, 'x');
  await leaving.exits(12);
  const terminal = new TerminalRun(project, ['resume', '-p', 'site=b']);
  await terminal.answer(/re\[u\]se/, 'u');
  await terminal.exits(0);
  assert.equal(project.read('keys'), 'zq81-wrong\n');
});

test('a terminal is not asked with --no-input or in CI', async (t) => {
  const project = await corrected(t);
  await new TerminalRun(project, ['resume', '--no-input']).exits(12);
  project.env.CI = 'true';
  await new TerminalRun(project, ['resume']).exits(12);
});

test('a correction that does not stop the run is reported after a change, but not after reads', async (t) => {
  const resume = async (preparation) => (await corrected(t, 'reads = true', preparation)).exits(0, 'resume');
  assert.match(await resume('idempotent = true'), /new value of pass.*--rerun STEP/);
  assert.doesNotMatch(await resume('reads = true'), /new value/);
});

test("a note's command names a store that is not the default", async (t) => {
  const project = await corrected(t, 'reads = true', 'idempotent = true');
  await project.sh('mv .runbook other');
  assert.match(await project.exits(0, 'resume', '--state', 'other'), /new value of pass.*runbook resume --state other \S+ --rerun STEP/);
});

test('a corrected secret is guarded again once it is used', async (t) => {
  const project = await corrected(t, 'reads = true');
  project.write('r.lua', `${project.read('r.lua')} step('check', function() sh { 'test -e ok', reads = true } end)`);
  await project.exits(1, 'resume');
  assert.doesNotMatch(await project.exits(1, 'resume'), /new value/);
  project.write('ok', '');
  project.env.PASS = 'zq81-other';
  assert.match(await project.exits(12, 'resume'), /RB1322/);
  project.env.PASS = 'zq81-right';
  await project.exits(0, 'resume');
});

test("the report's command keeps the typed options", async (t) => {
  const project = await corrected(t);
  const command = async (...flags) => (await project.exits(12, 'resume', ...flags))
    .match(/runbook (resume .*--may-change.*)/)[1].replaceAll('--ANSWER', '--reuse').split(' ');
  await project.exits(0, ...await command('--dry-run'));
  await project.exits(0, ...await command('--rerun', 'key'));
  assert.equal(project.read('keys'), 'zq81-wrong\nzq81-right\n');
});

test('the plan applies a secret together with an edit', async (t) => {
  const project = await corrected(t, 'idempotent = true');
  project.write('r.lua', project.read('r.lua').replace("'true', reads = true", "'touch prepared', idempotent = true"));
  const output = await project.exits(12, 'resume');
  assert.match(output, /Also, the code of "prepare" has changed/);
  assert.doesNotMatch(output, /--rerun STEP/);
  await project.exits(0, ...applying(output).split(' ').slice(1));
  assert.deepEqual([project.exists('prepared'), project.read('keys')], [true, 'zq81-wrong\nzq81-right\n']);
});
