// A resume sees output before the recipe has declared its secrets again: a probe runs before the body of its step, and
// finished steps are skipped.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import test from 'node:test';

import { Project, runbook } from '../support/project.mjs';
import { waitUntil } from '../support/wait.mjs';

const VALUE = 'hunter2-first';
const ROTATED = 'hunter2-second';
const FROM_ENV = `secret('p', { env = 'P' })`;

/** A job prints its input into the file "output" and waits for the file "go". Its probe recovers the output. */
const JOB = `local M = { probe = {} }
local process = require 'process'
function M.run(input)
  local script = 'echo "got $(cat)" > output; echo ran >> ledger; until [ -e go ]; do sleep 0.05; done'
  return process.run { 'sh', '-c', script, stdin = input, as = 'job.run' }
end
function M.probe.run()
  return outcome.done(process.run { 'cat', 'output', reads = true })
end
return M
`;

const inStep = (input, options = '{}') => `step('m', ${options}, function() return require('job').run(${input}).text end)`;

function projectWith(t, recipe) {
  const project = new Project(t, { P: VALUE });
  project.write('lib/job.lua', JOB);
  project.write('p.txt', `${VALUE}\n`);
  project.write('r.lua', recipe);
  return project;
}

/** Kills the session while the job runs. */
async function interrupt(project, ...args) {
  const session = project.start(runbook, ...args);
  await waitUntil(() => project.read('ledger'), { process: session });
  assert.ok(!session.hasEnded, session.output);
  session.child.kill('SIGKILL');
  project.write('go', '');
  await session.ended;
}

async function interrupted(t, recipe) {
  const project = projectWith(t, recipe);
  await interrupt(project, 'run', 'r.lua');
  return project;
}

/** Runs a command, checks its exit code and that no value is shown or stored, and returns its output. */
async function expectClean(project, exit, ...args) {
  const { code, output } = await project.runbook(...args);
  assert.equal(await project.sh('grep -rla hunter2 .runbook || [ $? = 1 ]'), '');
  assert.doesNotMatch(output, /hunter2/);
  assert.equal(code, exit, output);
  return output.replace(/\s+/g, ' ');
}

async function expectRecovered(project, ...args) {
  await expectClean(project, 0, ...args);
  assert.deepEqual(project.lines('ledger'), ['ran']);
  assert.match(await project.sh('cat .runbook/runs/*/logs/*'), /got \[secret p/);
}

const STEP_PROBE = `{ probe = function() return outcome.done(require('process').run { 'cat', 'output', reads = true }.text) end }`;
const TOP_LEVEL = {
  'secret()': `local p = ${FROM_ENV}`,
  parameter: `local p = recipe { params = { p = param.secret { env = 'P' } } }.p`,
};

const cases = {
  async 'a secret of the step is masked in recovered output, and logs names the attempt that has it'(t) {
    const project = await interrupted(t, inStep(FROM_ENV));
    await expectRecovered(project, 'resume');
    for (const args of [['logs'], ['logs', 'm']]) {
      const [, command] = /output of attempt 1: runbook (logs \S+ m --attempt 1)/.exec(await expectClean(project, 0, ...args));
      assert.match(await expectClean(project, 0, ...command.split(' ')), /got \[secret p\]/);
    }
  },

  async 'cancel masks it too'(t) {
    await expectRecovered(await interrupted(t, inStep(FROM_ENV)), 'cancel', '@last');
  },

  async 'a missing file is named, and the probe runs once it is back'(t) {
    const project = await interrupted(t, inStep(`secret('p', { file = 'p.txt' })`));
    rmSync(project.path('p.txt'));
    delete project.env.P;
    assert.match(await expectClean(project, 11, 'resume'), /write it to the file p\.txt/);
    project.write('p.txt', `${VALUE}\n`);
    await expectRecovered(project, 'resume');
  },

  async 'cancel without the value leaves the output unread'(t) {
    const project = await interrupted(t, inStep(FROM_ENV));
    delete project.env.P;
    assert.match(await expectClean(project, 0, 'cancel', '@last'), /set P to the value/);
  },

  async 'an encoding of a missing secret keeps the probe from running'(t) {
    const encode = `local p = step('encode', function() return require('crypto').hex_encode(${FROM_ENV}) end)`;
    const project = await interrupted(t, `${encode}\n${inStep('p')}`);
    project.write('output', `got ${VALUE}\n`);
    delete project.env.P;
    assert.match(await expectClean(project, 11, 'resume'), /set P to the value/);
  },

  async 'a secret of a finished step is masked and usable'(t) {
    const declare = `local p = step('declare', function() return ${FROM_ENV} end)`;
    const use = `step('use', function() require('process').run { 'tee', 'used', stdin = p } end)`;
    const project = await interrupted(t, `${declare}\n${inStep('p')}\n${use}`);
    await expectRecovered(project, 'resume');
    assert.equal(project.read('used'), VALUE);
  },

  async 'an unset variable does not get the restored value of another source'(t) {
    const other = `step('other', function() secret('p', { env = 'UNSET' }) end)`;
    const project = await interrupted(t, `step('declare', function() ${FROM_ENV} end)\n${inStep(`'text'`)}\n${other}`);
    assert.match((await project.runbook('resume')).output, /RB1321.*UNSET is not set/);
  },

  async 'a call that had the value before it was declared is not repeated'(t) {
    const first = `require('process').run { 'tee', '-a', 'used', stdin = require('fs').read 'p.txt' }`;
    const project = await interrupted(t, `step('m', function() ${first}; ${FROM_ENV}; require('job').run 'text' end)`);
    await project.runbook('resume');
    assert.deepEqual(project.lines('used'), [VALUE]);
  },

  // As in runs of earlier versions, the journal has a fingerprint and no source.
  async 'a value without a recorded source is found in the environment'(t) {
    const project = await interrupted(t, `${TOP_LEVEL.parameter}\n${inStep('p')}`);
    project.write('r.lua', inStep(`secret('p', { env = 'OTHER' })`));
    project.env = { ...project.env, P: '', OTHER: VALUE };
    await expectRecovered(project, 'resume');
  },

  async 'a rejected field of a kept table points to plain'(t) {
    const read = `local db = step('read', function() return require('process').run { 'cat', 'db.json', decode = 'json', keep = { '' } }.value end)`;
    const echo = (argument) => `step('echo', function() require('process').run { 'echo', ${argument} } end)`;
    const project = projectWith(t, `${read}\n${echo('db.host')}`);
    project.write('db.json', '{"host": "db.example.org"}');
    assert.match(await expectClean(project, 1, 'run', 'r.lua'), /RB0616.*plain = \{ 'host' \}.*Then start a new run/);
    project.write('other.lua', echo(FROM_ENV));
    assert.doesNotMatch(await expectClean(project, 1, 'run', 'other.lua'), /plain =/);
  },
};

for (const [probe, options] of [['module', `{ on_unknown = 'rerun' }`], ['step', STEP_PROBE]]) {
  cases[`the probe of a ${probe} waits for an unset or changed variable`] = async (t) => {
    const project = await interrupted(t, inStep(FROM_ENV, options));
    for (const value of [undefined, ROTATED]) {
      project.env.P = value;
      const output = await expectClean(project, 11, 'resume');
      assert.match(output, /set P to the value that the secret "p" had/);
      assert.doesNotMatch(output, /decide in advance/);
    }
    project.env.P = VALUE;
    await expectRecovered(project, 'resume');
  };
}

for (const [kind, declaration] of Object.entries(TOP_LEVEL)) {
  cases[`${kind}: a call from before a rotation needs the former value`] = async (t) => {
    const project = await interrupted(t, `${declaration}\n${inStep('p', STEP_PROBE)}`);
    project.env.P = ROTATED;
    assert.match(await expectClean(project, 11, 'resume', '--may-change', 'p'), /set an environment variable/);
    await expectClean(project, 11, 'resume');
    project.env.FORMER = VALUE;
    await expectRecovered(project, 'resume');
  };

  cases[`${kind}: a call from after a rotation needs only the new value`] = async (t) => {
    const project = projectWith(t, `${declaration}\nstep('check', function() require('fs').read 'ready' end)\n${inStep('p')}`);
    await expectClean(project, 1, 'run', 'r.lua');
    project.write('ready', '');
    project.env.P = ROTATED;
    await interrupt(project, 'resume', '--may-change', 'p');
    await expectRecovered(project, 'resume');
  };
}

test('secrets after a resume', { concurrency: 4 }, async (t) => {
  await Promise.all(Object.entries(cases).map(([name, check]) => t.test(name, check)));
});
