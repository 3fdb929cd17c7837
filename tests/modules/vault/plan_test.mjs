// Dry runs against a real Vault. Run in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

test('vault in a dry run', async (t) => {
  const project = new Project(t, { OLD: 'the old value', NEW: 'the new value' });
  await project.serveReal('vault_server.sh');
  const address = project.read('address').trim();
  const root = project.read('token').trim();
  project.env.TOKEN = root;
  async function api(path, body) {
    const method = body ? 'POST' : 'GET';
    const response = await fetch(`${address}/v1/${path}`, { method, body: JSON.stringify(body), headers: { 'x-vault-token': root } });
    const text = await response.text();
    assert.ok(response.ok, text);
    return text && JSON.parse(text);
  }
  await api('secret/data/web', { data: { dsn: 'the old value', gone: 'another old value' } });

  function write(code) {
    project.write('call.lua', `local vault, address = require 'vault', '${address}'
      local old, new = secret('old', { env = 'OLD' }), secret('new', { env = 'NEW' })
      local server = vault.server { address = address, token = secret('token', { env = 'TOKEN' }) }
      step('call', function() ${code} end)`);
  }
  async function plan(status, code) {
    write(code);
    const before = (await api('secret/metadata/web')).data;
    const { code: actual, output } = await project.runbook('plan', '--exit-code', '--verbose', 'call.lua');
    assert.equal(actual, status, output);
    assert.doesNotMatch(output, /(old|new) value/);
    assert.deepEqual((await api('secret/metadata/web')).data, before);
    return output;
  }

  await t.test('put lists field names and predicts the version', async () => {
    const output = await plan(4, `assert(server:put('secret/web', { dsn = new, added = 'a plain new value' }) == 2)`);
    assert.match(output, /\+ added\s+~ dsn\s+- gone/);
    assert.doesNotMatch(output, /depends on/);
    await plan(0, `assert(server:put('secret/web', { dsn = old, gone = 'another old value' }) == 1)`);
    assert.match(await plan(1, `server:put('secret/web', { dsn = new }, { check = 7 })`), /its version is 1, not 7/);
  });

  await t.test('delete is a change only for a secret that exists', async () => {
    assert.match(await plan(4, `server:delete 'secret/web'`), /vault kv delete secret\/web\s[^]*- dsn/);
    await plan(0, `server:delete 'secret/absent'`);
  });

  await t.test('run executes only reads', async () => {
    await plan(0, `assert(server:run('GET', 'secret/data/web').value.data.data.dsn == server:get('secret/web').data.dsn)`);
    await plan(4, `server:run('POST', 'secret/data/web', { json = { data = { dsn = new } } })`);
  });

  await t.test('a read that creates credentials is not sent', async () => {
    await api('sys/mounts/db', { type: 'database' });
    assert.match(await plan(5, `server:get 'db/creds/web'`), /may create credentials/);
    assert.match(await plan(5, `server:run('GET', 'db/creds/web')`), /may create credentials/);
    assert.match(await plan(5, `server:run('POST', 'sys/wrapping/unwrap', { reads = true })`), /wrapping token/);
  });

  await t.test('login leaves a single-use secret ID to the real run', async () => {
    await api('sys/auth/approle', { type: 'approle' });
    const login = async (role, uses, more) => {
      await api(`auth/approle/role/${role}`, { secret_id_num_uses: uses, token_ttl: 60 });
      project.env.SECRET_ID = (await api(`auth/approle/role/${role}/secret-id`, {})).data.secret_id;
      const id = (await api(`auth/approle/role/${role}/role-id`)).data.role_id;
      return `vault.login('approle', { address = address, ${more}
        json = { role_id = '${id}', secret_id = secret('id', { env = 'SECRET_ID' }) } })`;
    };
    await plan(0, await login('many', 0, 'reusable = true,'));
    assert.match(await plan(5, await login('once', 1, '')), /single-use secret/);
    const run = await project.runbook('run', 'call.lua');
    assert.equal(run.code, 0, run.output);
  });

  await t.test('a write-only token cannot compare', async () => {
    await api('sys/policy/writer', { policy: 'path "secret/data/*" { capabilities = ["create", "update", "delete"] }' });
    project.env.TOKEN = (await api('auth/token/create', { policies: ['writer'] })).auth.client_token;
    assert.match(await plan(4, `server:put('secret/web', { dsn = new })`), /always written/);
    await plan(5, `server:delete 'secret/web'`);
    project.env.TOKEN = root;
  });

  await t.test('a valid token without the default policy is not reported as expired', async () => {
    project.env.TOKEN = (await api('auth/token/create', { policies: ['writer'], no_default_policy: true })).auth.client_token;
    assert.match(await plan(1, 'server:token()'), /policy\s+"default"/);
    assert.match(await plan(1, `server:get 'secret/web'`), /lacks\s+the\s+permission/);
    project.env.TOKEN = root;
  });

  await t.test('nothing is left to do after a real run', async () => {
    const code = `assert(server:put('secret/web', { dsn = new }, { check = 1 }) == 2)`;
    write(code);
    const run = await project.runbook('run', 'call.lua');
    assert.equal(run.code, 0, run.output);
    assert.match(await plan(1, code), /does\s+not\s+match\s+check\s+=\s+1/);
    await plan(0, code.replace('check = 1', 'check = 2'));
  });
});
