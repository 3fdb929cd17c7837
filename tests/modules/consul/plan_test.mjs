// Dry runs against a real Consul agent.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

test('consul in a dry run', async (t) => {
  const project = new Project(t);
  await project.serveReal('consul_agent.sh');
  const address = project.read('address').trim();
  for (const key of ['web/a', 'web/b']) await fetch(`${address}/v1/kv/${key}`, { method: 'PUT', body: 'the old value' });
  const store = async () => (await fetch(`${address}/v1/kv/?recurse`)).json();

  async function plan(status, code) {
    project.write('call.lua', `local cluster = require('consul').cluster { address = '${address}' }
      step('call', function() ${code} end)`);
    const before = await store();
    const { code: actual, output } = await project.runbook('plan', '--exit-code', 'call.lua');
    assert.equal(actual, status, output);
    assert.doesNotMatch(output, /(old|new) value/);
    assert.deepEqual(await store(), before);
    return output;
  }

  await t.test('put compares values without showing them', async () => {
    await plan(0, `cluster:put('web/a', 'the old value')`);
    assert.match(await plan(4, `cluster:put('web/a', 'the new value')`), /replaces the value/);
    assert.match(await plan(4, `cluster:put('web/c', 'the new value')`), /creates the key/);
    assert.match(await plan(1, `cluster:put('web/a', 'x', { check = 0 })`), /changed by another client/);
  });

  await t.test('delete lists the keys', async () => {
    await plan(0, `cluster:delete 'web/'`);
    assert.match(await plan(4, `cluster:delete 'web/a'`), /- web\/a/);
    assert.match(await plan(4, `cluster:delete('web/', { below = true })`), /- web\/a\s+- web\/b/);
  });

  await t.test('run executes only reads', async () => {
    await plan(0, `assert(cluster:run('GET', '/v1/agent/members', { public = true }).status == 200)`);
    assert.match(await plan(4, `cluster:run('DELETE', '/v1/kv/web/a')`), /DELETE \/v1\/kv\/web\/a/);
  });

  await t.test('nothing is left to do after a real run', async () => {
    const code = `cluster:put('web/c', 'the new value') cluster:delete 'web/a'`;
    await plan(4, code);
    const run = await project.runbook('run', 'call.lua');
    assert.equal(run.code, 0, run.output);
    await plan(0, code);
  });
});
