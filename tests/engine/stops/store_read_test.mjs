// A command that reads .runbook stops the run, if a run there has stored secrets.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { StopProject } from './cases.mjs';

const GENERATE = "step('generate', function() return require('crypto').random { keep = 'password' } end)";
const pack = (flags = '') => `process.sh { 'tar cf "$HOME/site.tar" --warning=no-file-changed --exclude site.tar ${flags} . || test $? = 1', idempotent = true }`;
const steps = (flags) => `step('pack', function() ${pack(flags)} end)\nstep('publish', function() effect 'publish' end)`;

test('nothing is published until the step is repeated without the directory', async (t) => {
  const project = new StopProject(t);
  project.recipe(`${GENERATE}\n${steps()}`);
  assert.match(await project.exits(12, 'run', 'r.lua'), /RB1241[^]*"pack" has read \.runbook[^]*--rerun pack[^]*--reuse pack/);
  await project.exits(12, 'resume');
  await project.exits(12, 'resume', '--rerun', 'pack');
  assert.deepEqual(project.lines('effects'), []);
  project.recipe(`${GENERATE}\n${steps('--exclude .runbook')}`);
  await project.exits(0, 'resume', '--rerun', 'pack');
  assert.deepEqual(project.lines('effects'), ['publish']);
  assert.doesNotMatch(await project.sh('tar tf site.tar'), /secrets/);
});

test('the secrets of an earlier run count, and stop the next call of the same step, or the end of the run', async (t) => {
  for (const [body, effects] of [[`${pack()} effect 'publish'`, ['publish']], [pack(), []]]) {
    const project = new StopProject(t);
    project.recipe(GENERATE);
    await project.exits(0, 'run', 'r.lua');
    project.recipe(`step('pack', function() ${body} end)`);
    assert.match(await project.exits(12, 'run', 'r.lua', '--output', 'quiet'), /RB1241/);
    assert.deepEqual(project.lines('effects'), []);
    await project.exits(0, 'resume', '--reuse', 'pack');
    assert.deepEqual(project.lines('effects'), effects);
  }
});

test('without stored secrets, the read is silent', async (t) => {
  const project = new StopProject(t);
  project.recipe(steps());
  assert.equal(await project.exits(0, 'run', 'r.lua', '--output', 'quiet'), '');
});

test('listing the project, staging it and running runbook do not count as reads', async (t) => {
  const project = new StopProject(t);
  const script = `find . >/dev/null; git init -q; git add -A; '${project.program}' status`;
  project.recipe(`${GENERATE}\nstep('inspect', function() process.sh { [[${script}]], idempotent = true } end)`);
  await project.exits(0, 'run', 'r.lua');
});
