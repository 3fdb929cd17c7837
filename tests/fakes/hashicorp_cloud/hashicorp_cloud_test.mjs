// Terraform Cloud's stand-in against what is known of the real one.
import { strict as assert } from 'node:assert';
import { createHash } from 'node:crypto';
import { test } from 'node:test';

import { Started } from '../started.mjs';

class Cloud extends Started {
  static async begin(t, told) {
    return Object.assign(new Cloud(), await Started.begin(t, 'hashicorp_cloud/hashicorp_cloud.mjs', told));
  }

  /// [status, what is under `data`, or why it was refused]
  async ask(method, path, type, attributes, more = {}) {
    const { CLOUD_URL: url, CLOUD_TOKEN: token } = this.environment;
    const headers = { authorization: `Bearer ${more.token ?? token}`, 'content-type': 'application/vnd.api+json' };
    const body = type && JSON.stringify({ data: { type, attributes, relationships: more.relationships } });
    const answer = await fetch(`${url}/api/v2/${path}`, { method, headers, body });
    const text = await answer.text();
    const { data, errors } = text ? JSON.parse(text) : {};
    return [answer.status, data ?? (errors && (errors[0].detail ?? errors[0].title))];
  }
}

const iohk = { name: 'iohk', email: 'admin@example.com' };

test('"201 + data.id == name; 422 = name taken/invalid; 401 bad token; 404 hides permission problems"', async (t) => {
  const cloud = await Cloud.begin(t);
  const create = (attributes, more) => cloud.ask('POST', 'organizations', 'organizations', attributes, more);
  assert.deepEqual(await cloud.ask('GET', 'organizations/iohk'), [404, 'not found']);
  const [status, { id }] = await create(iohk);
  assert.deepEqual([status, id], [201, 'iohk']);
  assert.equal((await cloud.ask('GET', 'organizations/iohk'))[1].attributes.email, iohk.email);
  assert.deepEqual(await create(iohk), [422, 'Name has already been taken']);
  assert.equal((await create({ name: 'a b', email: 'x' }))[0], 422);
  assert.equal((await create({ name: 'other' }))[0], 422);
  assert.deepEqual(await create(iohk, { token: 'wrong' }), [401, 'unauthorized']);
  assert.deepEqual(await create({ ...iohk, name: 'b' }, { token: cloud.environment.CLOUD_TEAM_TOKEN }), [
    404,
    'not found',
  ]);
  assert.equal((await cloud.ask('GET', 'organizations/hashicorp'))[0], 404);
  assert.deepEqual(await create({ ...iohk, name: 'hashicorp' }), [422, 'Name has already been taken']);
});

test('"All users must be added to at least one team"; somebody is invited once', async (t) => {
  const cloud = await Cloud.begin(t);
  await cloud.ask('POST', 'organizations', 'organizations', iohk);
  const path = 'organizations/iohk/organization-memberships';
  const invite = (data) =>
    cloud.ask(
      'POST',
      path,
      'organization-memberships',
      { email: 'erin@example.com' },
      { relationships: { teams: { data } } },
    );
  assert.equal((await invite([]))[0], 422);
  const [, [{ id, type }]] = await cloud.ask('GET', 'organizations/iohk/teams');
  const [status, member] = await invite([{ id, type }]);
  assert.deepEqual([status, member.attributes.status], [201, 'invited']);
  assert.equal((await invite([{ id, type }]))[0], 422);
  const found = async (email) => (await cloud.ask('GET', `${path}?filter%5Bemail%5D=${email}`))[1].length;
  assert.deepEqual([await found('erin@example.com'), await found('none@example.com')], [1, 0]);
});

test('workspaces come in pages; "existing remote-mode workspaces are PATCHed"; the state\'s outputs', async (t) => {
  const cloud = await Cloud.begin(t);
  await cloud.ask('POST', 'organizations', 'organizations', iohk);
  const all = 'organizations/iohk/workspaces';
  const create = (name, more) => cloud.ask('POST', all, 'workspaces', { name, ...more });
  for (let i = 0; i < 21; i++) await create(`other_${i}`);
  const [, { id, attributes, relationships }] = await create('infra-production_core');
  assert.equal(attributes.operations, true);
  assert.deepEqual(await create('infra-production_core'), [422, 'Name has already been taken']);
  assert.deepEqual(
    [(await cloud.ask('GET', all))[1].length, (await cloud.ask('GET', `${all}?page%5Bnumber%5D=2`))[1].length],
    [20, 2],
  );
  const [, changed] = await cloud.ask('PATCH', `${all}/infra-production_core`, 'workspaces', { operations: false });
  assert.equal(changed.attributes['execution-mode'], 'local');

  const current = relationships['current-state-version'].links.related.replace('/api/v2/', '');
  assert.equal((await cloud.ask('GET', current))[0], 404);
  const state = JSON.stringify({ outputs: { cluster: { type: 'string', value: 'infra-production' } } });
  const version = { serial: 1, md5: createHash('md5').update(state).digest('hex'), state: btoa(state) };
  const save = (its) => cloud.ask('POST', `workspaces/${id}/state-versions`, 'state-versions', { ...version, ...its });
  assert.equal((await save())[0], 409);
  assert.equal((await cloud.ask('POST', `workspaces/${id}/actions/lock`))[0], 200);
  assert.equal((await cloud.ask('POST', `workspaces/${id}/actions/lock`))[0], 409);
  assert.equal((await save({ md5: 'wrong' }))[0], 422);
  assert.equal((await save())[0], 201);
  assert.equal((await save({ serial: 0, md5: 'other' }))[0], 409);
  const [, { relationships: its }] = await cloud.ask('GET', current);
  const [, output] = await cloud.ask('GET', `state-version-outputs/${its.outputs.data[0].id}`);
  assert.deepEqual([output.attributes.name, output.attributes.value], ['cluster', 'infra-production']);
});

test('"LOCK, GET, GET, POST ?ID=<lock id>, UNLOCK", with a token that vault gives for one of GitHub', async (t) => {
  const cloud = await Cloud.begin(t, { github_tokens: ['ghp_erin'] });
  const { CLOUD_URL: url } = cloud.environment;
  const login = (token) =>
    fetch(`${url}/v1/auth/github-terraform/login`, { method: 'PUT', body: JSON.stringify({ token }) });
  assert.equal((await login('ghp_other')).status, 500);
  const { auth } = await (await login('ghp_erin')).json();
  const ask = async (method, body, query = '', password = auth.client_token) => {
    const headers = { authorization: `Basic ${btoa(`TOKEN:${password}`)}` };
    const answer = await fetch(`${url}/state/infra-production/core${query}`, { method, headers, body });
    return [answer.status, await answer.text()];
  };
  const [mine, other] = ['1', '2'].map((ID) => JSON.stringify({ ID, Who: 'erin' }));
  assert.equal((await ask('GET', undefined, '', 'wrong'))[0], 401);
  assert.equal((await ask('GET'))[0], 404);
  assert.equal((await ask('LOCK', mine))[0], 200);
  assert.deepEqual(await ask('LOCK', other), [423, mine]);
  assert.deepEqual(await ask('POST', '{}', '?ID=2'), [423, mine]);
  assert.equal((await ask('POST', '{"serial":1}', '?ID=1'))[0], 200);
  assert.deepEqual(await ask('UNLOCK', other), [409, mine]);

  cloud.tell({ vault_backend: true });
  assert.deepEqual(await ask('LOCK', other), [409, mine]);
  assert.equal((await ask('UNLOCK'))[0], 400);
  assert.equal((await ask('UNLOCK', mine))[0], 200);
  assert.equal((await ask('POST', '{}'))[0], 422);
  assert.deepEqual(await ask('GET'), [200, '{"serial":1}']);
  assert.equal(cloud.read('states/infra-production/core'), '{"serial":1}');
});
