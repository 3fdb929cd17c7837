// How --state, the environment and runbook.yaml select a shared store. No test here needs a database.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project, runbook } from '../../support/project.mjs';

const RECIPE = `step('a', function() require('fs').write { path = 'effect', content = 'x' } end)`;

/** The URL names a socket directory inside the project, where no server listens. */
function unreachable(t, env) {
  const project = new Project(t, env);
  project.write('recipe.lua', RECIPE);
  project.url = `postgres:///ops?host=${project.root}`;
  return project;
}

async function assertRejected(project, args, code, pattern) {
  const ended = await project.runbook('run', 'recipe.lua', ...args);
  assert.equal(ended.code, code, ended.output);
  assert.match(ended.output, pattern);
  assert.ok(!project.exists('effect') && !project.exists('.runbook/state.db'), 'a local store was used instead');
  return ended.output;
}

test('a password in the URL is rejected, and never printed', async (t) => {
  const project = unreachable(t, { RUNBOOK_PROJECT: 'shop' });
  const urls = [
    ...['hunter22', 'hunter22/x', 'hunter22?x', 'hunter22@x'].map((password) => `postgres://ada:${password}@/ops`),
    ...['password', 'sslpassword', '%70assword'].map((name) => `${project.url}&${name}=hunter22`),
  ];
  for (const url of urls) {
    assert.doesNotMatch(await assertRejected(project, ['--state', url], 2, /RB0101.*password.*RUNBOOK_STATE_PASSWORD/), /hunter22/);
  }
  for (const url of urls) {
    project.write('runbook.yaml', `version: 1\nstate: "${url}"\n`);
    assert.doesNotMatch(await assertRejected(project, [], 2, /runbook.yaml:2: state must not contain a password/), /hunter22/);
  }
  await assertRejected(project, ['--state', `${project.url}&port=1&user=ada@example.com`], 2, /runbook.yaml:2/);
  project.write('runbook.yaml', 'version: 1\n');
  await assertRejected(project, ['--state', `${project.url}&port=1&user=ada@example.com`], 50, /RB5007/);
});

test('a mistake in the settings never falls back to a local store', async (t) => {
  const project = unreachable(t);
  await assertRejected(project, ['--state', 's3://bucket/state'], 2, /must be a URL that starts with postgres:/);
  await assertRejected(project, ['--state', project.url], 2, /project: NAME/);
  for (const address of ['db:5432/ops', 'postgres:/db/ops', 'host=db dbname=ops']) {
    await assertRejected(project, ['--state', address], 2, /looks like a database address/);
  }
  const state = `state: ${project.url}\n`;
  project.write('runbook.yml', `version: 1\n${state}project: shop\n`);
  await assertRejected(project, [], 2, /rename \S+runbook.yml to runbook.yaml/);
  for (const [text, pattern] of [
    [`${state}project: shop\n`, /names a database, but cannot be used.*version: 1/],
    [`version: 1\n${state}project: [\n`, /invalid YAML/],
    [`version: 1\n${state}project: my shop\n`, /runbook.yaml:3: project must have/],
    [`version: 1\n${state}project: shop\nlease: { outage: 5 }\n`, /lease.outage must be a duration/],
    [`version: 1\n${state}project: shop\nlease: { outtage: 5m }\n`, /not a known key.*outage/],
    [`version: 1\nstate: mysql://db/ops\n`, /state must be a URL/],
  ]) {
    project.write('runbook.yaml', text);
    await assertRejected(project, [], 2, pattern);
  }
});

test('runbook.yaml selects the database from any directory of a fresh checkout, unless --state names a directory', async (t) => {
  const project = unreachable(t);
  project.write('runbook.yaml', `version: 1\nstate: ${project.url}\nproject: shop\n`);
  await assertRejected(project, [], 50, /RB5007.*cannot reach postgres:\/\/\/ops/);
  const below = await project.start('sh', '-c', `rm -rf .runbook; mkdir below; cd below; '${runbook}' status`).ended;
  assert.match(below.output, /RB5007/);

  assert.equal((await project.runbook('check', 'recipe.lua')).code, 0);
  const local = await project.runbook('run', 'recipe.lua', '--state', 'trial');
  assert.equal(local.code, 0, local.output);
  assert.ok(project.exists('trial/state.db'));
});
