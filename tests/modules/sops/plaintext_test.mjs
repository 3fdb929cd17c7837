// sops.encrypt never adds a secret in plain text. Needs the real sops; run it in a network namespace with only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, cache } from '../../support/project.mjs';

const TOKEN = 'new-"s3cret"-token';

/** Runs `body` with the values `t` of a file in which only the password is encrypted. .sops.yaml now has `regex`. */
async function edit(t, body, { regex = '^password$', file = 's.yaml' } = {}) {
  const project = new Project(t, { PATH: `${cache}/bin:${process.env.PATH}`, SOPS_AGE_KEY_FILE: 'key', TOKEN });
  const age = await project.sh('age-keygen -o key 2>/dev/null; age-keygen -y key');
  const rule = (pattern) => project.write('.sops.yaml', `creation_rules: [{ age: ${age}, encrypted_regex: '${pattern}' }]`);
  rule('^password$');
  project.write('plain.yaml', 'password: old-password\nhost: db.internal\npublic_key: ssh-ed25519-AAAA\n');
  await project.sh(`sops encrypt --output-type ${file.split('.')[1].replace('env', 'dotenv')} plain.yaml >${file}`);
  rule(regex);
  project.write('r.lua', `local sops, token = require 'sops', secret('token', { env = 'TOKEN' })
    step('edit', function() local t = sops.decrypt '${file}' ${body} end)`);
  const before = project.read(file);
  const { code, output } = await project.runbook('run', 'r.lua');
  await project.sh('! grep -r s3cret --exclude-dir=.runbook .');
  return { code, output: output.replace(/\s+/g, ' '), stored: project.read(file), before };
}

for (const [name, body, options] of [
  ['YAML', "t.token = token sops.encrypt('s.yaml', t)"],
  ['JSON', "t.token = 'Bearer ' .. token sops.encrypt('s.json', t)", { file: 's.json' }],
  ['dotenv', "t.token = token sops.encrypt('s.env', t)", { file: 's.env' }],
  ['a file whose rule has been extended', "t.token = token sops.encrypt('s.yaml', t)", { regex: '^(password|token)$' }],
  ['a file that keeps its settings', "t.token = token sops.encrypt('s.yaml', t, { recipients = 'file' })"],
  ['a new file', "sops.encrypt('new.yaml', { password = token, token = token })"],
  ['text', "sops.encrypt('s.yaml', 'password: x\\ntoken: ' .. token)"],
  ['a later document', "sops.encrypt('s.yaml', 'password: x\\n---\\ntoken: ' .. token)"],
  ['a field that only the rule covers', "t.token = 'not declared' sops.encrypt('s.yaml', t)", { regex: '^(password|token)$' }],
]) {
  test(`a plain secret in ${name} is rejected`, async (t) => {
    const { code, output, stored, before } = await edit(t, body, options);
    assert.equal(code, 1, output);
    assert.match(output, /would store (token|a secret) in plain text/);
    assert.equal(stored, before);
  });
}

test('the rule encrypts the new secret on request', async (t) => {
  const { code, output, stored } =
    await edit(t, "t.token = token sops.encrypt('s.yaml', t, { recipients = 'rule' })", { regex: '^(password|token)$' });
  assert.equal(code, 0, output);
  assert.match(stored, /^token: ENC/m);
});

for (const file of ['s.yaml', 's.json', 's.env']) {
  test(`the plain fields of ${file} stay plain, without a warning`, async (t) => {
    const { code, output, stored } =
      await edit(t, `t.password, t.port = token, '5432' sops.encrypt('${file}', t)`, { file, regex: '^(password|host)$' });
    assert.equal(code, 0, output);
    assert.doesNotMatch(output, /warning/);
    for (const text of ['db.internal', 'ssh-ed25519-AAAA', '5432']) assert.ok(stored.includes(text), stored);
  });
}

test('a resume asks after the correction of a file that a finished step has decrypted', async (t) => {
  const project = new Project(t, { PATH: `${cache}/bin:${process.env.PATH}`, SOPS_AGE_KEY_FILE: 'key' });
  const age = await project.sh('age-keygen -o key 2>/dev/null; age-keygen -y key');
  const encrypt = (password) => project.sh(`echo 'password: ${password}' >plain.yaml; sops encrypt --age ${age} plain.yaml >s.yaml`);
  await encrypt('old-password');
  project.write('r.lua', `local values = step('decrypt', function() return require('sops').decrypt 's.yaml' end)
    step('install', function() require('fs').write('live', values.password) end)
    step('check', function() require('process').sh { 'test -e online', reads = true } end)`);
  await project.exits(1, 'run', 'r.lua');
  await encrypt('new-password');
  project.write('online', '');
  assert.match(await project.exits(11, 'resume'), /s\.yaml has changed since "decrypt"/);
  await project.exits(0, 'resume', '--from', 'decrypt', '--yes');
  assert.equal(project.read('live'), 'new-password');
});
