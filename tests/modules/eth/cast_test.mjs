// The real cast as a signer, with a key in moto's KMS and with a keystore.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { cache, Project, top } from '../../support/project.mjs';
import { listen } from '../../support/traps.mjs';
import { startKms } from '../../support/kms.mjs';
import { PAY, PAYEE, SENDER, SENDER_KEY, SIGN, SignerProject, STRANGER } from './signer_project.mjs';

const EVERY_KIND = `${PAY}
  local counter = step('deploy', function()
    return chain:deploy { artifact = '${top}/tests/support/contracts/artifacts/Counter.json', args = { 5 } }
  end)
  step('call', function() chain:send { 'value()', to = counter.address } end)
  step('legacy', function() chain:transfer { to = '${PAYEE}', value = 1, fees = { gas_price = '5 gwei' } } end)
  ${SIGN}`;

test('cast signs with a KMS key', async (t) => {
  const { env: { AWS_KMS_KEY_ID, ...env }, address } = await startKms(new Project(t));
  const project = await SignerProject.create(t, { ...env, KEY_ID: AWS_KMS_KEY_ID, ETH_FROM: STRANGER, ETH_GAS_LIMIT: '1' });
  const signer = (sender, fields = '') =>
    `sender = '${sender}', signer = { cast = { '--aws' }, env = { AWS_KMS_KEY_ID = secret('id', { env = 'KEY_ID' }) }, ${fields} }`;
  await project.rpc('anvil_setBalance', address, '0xde0b6b3a7640000');
  project.recipe(EVERY_KIND, signer(address), `recipe { allow = { run = { 'cast' }, net = { '127.0.0.1' } } }`);
  await project.run(0);

  project.recipe(PAY, signer(SENDER));
  assert.match(await project.run(1), /RB1019[^]*does not belong to the sender[^]*cast wallet address/);
  project.recipe(`step('big', function() chain:send { to = '${PAYEE}', data = '0x' .. ('00'):rep(65535) } end)`, signer(address));
  assert.match(await project.run(1), /limits it to 65,534 bytes/);
  project.recipe(PAY, signer(address));
  project.env.KEY_ID = 'no-such-key';
  assert.match(await project.run(1), /RB1018[^]*NotFoundException: Invalid keyId \[secret id\]/);
  await project.sh('! grep -r no-such-key .runbook');
  project.env.AWS_ENDPOINT_URL = await listen(project, () => {});
  project.recipe(PAY, signer(address, `timeout = '500ms'`));
  assert.match(await project.run(1), /RB1018[^]*no response within 500ms/);
  assert.deepEqual([await project.nonce(address), await project.paid()], [4, 1001]);
});

test('cast signs with a keystore', async (t) => {
  const project = await SignerProject.create(t, { PATH: `${join(cache, 'bin')}:${process.env.PATH}` });
  await project.sh(`cast wallet import deployer --private-key ${SENDER_KEY} --unsafe-password test-password --keystore-dir .`);
  project.write('password', 'test-password');
  project.write('foundry.toml', '[profile.default]\neth_rpc_url = "main"\n[rpc_endpoints]\nmain = "${UNSET_RPC_URL}"\n');
  const signer = (more) => `sender = '${SENDER}', signer = { cast = { '--keystore', 'deployer', ${more} } }`;
  project.recipe(EVERY_KIND, signer(''));
  assert.match(await project.run(1), /RB1018[^]*add --password-file/);
  project.write('wrong', 'another-password');
  for (const [more, message] of [
    [`'--password-file', 'wrong'`, /RB1018[^]*password is wrong[^]*correct the password file/],
    [`'--password-file', 'missing'`, /does not exist[^]*correct signer.cast/],
    [`'--pasword-file', 'password'`, /unexpected argument[^]*correct signer.cast/],
  ]) {
    project.recipe(EVERY_KIND, signer(more));
    assert.match(await project.exits(1, 'resume'), message);
  }
  project.recipe(EVERY_KIND, signer(`'--password-file', 'password'`));
  await project.exits(0, 'resume');

  await project.rpc('anvil_setChainId', 250); // cast signs only legacy transactions for Fantom
  assert.match(await project.run(1), /RB1019[^]*fees.gas_price selects type 0/);
  assert.deepEqual([await project.nonce(), await project.paid()], [4, 1001]);
});

test('a rehearsal on a fork does not need cast, and a run does', async (t) => {
  const packages = join(top, 'examples/node_modules/@foundry-rs');
  const anvil = join(packages, readdirSync(packages).find((name) => name.startsWith('anvil-')), 'bin');
  const project = await SignerProject.create(t, { PATH: `${anvil}:${process.env.PATH}` });
  project.recipe(PAY, `sender = '${SENDER}', signer = { cast = { '--ledger' }, env = { PATH = '${anvil}' } }`);
  assert.match(await project.exits(0, 'plan', 'r.lua', '--fork'), /nonce 0/);
  assert.match(await project.run(1), /compare with the device: nonce 0 .* gwei per gas[^]*cast is not on PATH/);
  assert.equal(await project.nonce(), 0);
});
