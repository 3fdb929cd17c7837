// Runs bitte/bootstrap against bitte's own units, with real Vault, Consul and Nomad. See README.md.
import { strict as assert } from 'node:assert';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { cache, runbook, top } from '../../../support/paths.mjs';
import { start } from '../../../support/processes.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { answers, isWhole, makeSiteWithoutMachines, parameters } from '../cluster.mjs';
import { Cloud, bucket } from './cloud.mjs';
import { programs } from './machine.mjs';
import { makeSkeleton } from './skeleton.mjs';

assert.ok(process.env.BITTE_ISOLATED, 'start this test with run.sh, which isolates its network');

const SERVERS = ['core-1', 'core-2', 'core-3'];
const VAULT = 'VAULT_TOKEN=$1 VAULT_CACERT=/etc/ssl/certs/ca.pem vault';
const RETRY = { every: 2, retryOn: assert.AssertionError };

/// Runs the recipe to its end, and returns its output.
async function bootstrap(site, cloud, skeleton) {
  const flags = [...parameters(site, { skeleton, bucket, backend: 'local' }), ...answers, '--output', 'plain'];
  const run = start([runbook, 'run', join(top, 'recipes/bitte/bootstrap.lua'), ...flags], { cwd: site.folder, env: site.env });
  const log = process.env.BOOTSTRAP_LOG;
  if (log) for (const stream of [run.child.stdout, run.child.stderr]) stream.on('data', (text) => appendFileSync(log, text));
  while (!(await run.endsWithin(1))) await cloud.bootNewMachines();
  const { code, output } = await run.ended;
  assert.equal(code, 0, `${run}\n${await cloud.describe()}`);
  return output;
}

/// Checks without waiting, because bootstrap must not finish earlier.
async function checkVaultsAreRegistered({ machines }) {
  const entries = JSON.parse(await machines['core-2'].run(`token=$(jq -r .acl.tokens.master /etc/consul.d/secrets.json)
    curl -fsS -H "X-Consul-Token: $token" 'http://127.0.0.1:8500/v1/health/service/vault?passing'`));
  assert.deepEqual(entries.map(({ Node }) => Node.Node).sort(), SERVERS);
  assert.equal(entries.filter(({ Service }) => Service.Tags.includes('active')).length, 1);
}

/// Waits until Vault's voters are exactly the running servers. A replacement has the old address, but a new ID.
async function checkVaultVoters({ machines }, tokens) {
  const ids = await Promise.all(SERVERS.map((name) => machines[name].run('cat /var/lib/vault/node-id')));
  await waitUntil(async () => {
    const { data } = JSON.parse(await machines['core-1'].run(`${VAULT} operator raft list-peers -format json`, tokens.vault));
    assert.deepEqual(data.config.servers.filter(({ voter }) => voter).map((server) => server.node_id).sort(), ids.sort());
    return true;
  }, RETRY);
}

async function checkServerUnits({ machines }) {
  for (const name of SERVERS) assert.equal(await machines[name].describe(), '');
}

async function readTokens({ machines }) {
  return {
    nomad: await machines['core-1'].run('cat /var/lib/nomad/bootstrap.token'),
    vault: await machines['core-1'].run('sops --decrypt /var/lib/vault/vault.enc.json | jq -er .root_token'),
  };
}

/// Makes the client's agent log in again. It reaches Vault through the proxy at vault.DOMAIN.
async function checkClientLogin(cloud) {
  const { client } = cloud.machines;
  await client.run('systemctl stop vault-agent; rm /run/keys/vault-token; systemctl start vault-agent');
  const lookUpToken = () => client.run(`token=$(cat /run/keys/vault-token)
    VAULT_TOKEN=$token vault token lookup -address http://127.0.0.1:8200 -format json`);
  const describe = () => client.run('journalctl --unit vault-agent --lines 30');
  const { data } = JSON.parse(await waitUntil(lookUpToken, { ...RETRY, describe }));
  assert.equal(data.path, 'auth/aws/login');
  assert.ok(data.policies.includes('client'));
}

/// Gets a Nomad token from Vault, as the recipe's README describes, and waits for the client.
async function checkNomadAccess({ machines }, tokens) {
  const server = machines['core-1'];
  const token = await server.run(`${VAULT} read -field secret_id nomad/creds/admin`, tokens.vault);
  await waitUntil(async () => {
    const nodes = JSON.parse(await server.run('NOMAD_TOKEN=$1 nomad node status -address https://127.0.0.1:4646 -json', token));
    assert.deepEqual(nodes.map(({ Name, Status }) => [Name, Status]), [['client', 'ready']]);
    return true;
  }, RETRY);
}

test('bootstrap starts a cluster, and repairs it after core-1 is replaced', async (t) => {
  const site = await makeSiteWithoutMachines(t);
  Object.assign(site.env, {
    PATH: `${programs}:${site.cloud}/bin:${cache}/bin:/usr/bin:/usr/sbin`,
    NIX_FOLDER: '/run/bitte/nix',
    SOPS_DISABLE_VERSION_CHECK: '1',
  });
  const skeleton = await makeSkeleton(site);
  const cloud = new Cloud(site);
  await cloud.start(t);

  let output = await bootstrap(site, cloud, skeleton);
  await checkVaultsAreRegistered(cloud);
  await checkServerUnits(cloud);
  isWhole(site);
  const tokens = await readTokens(cloud);
  await checkNomadAccess(cloud, tokens);

  const { address } = cloud.machines['core-1'];
  await cloud.terminate('core-1');
  await site.must(`ssh-keygen -f secrets/known_hosts -R ${address}`, site.ours);
  output += await bootstrap(site, cloud, skeleton);
  await checkVaultsAreRegistered(cloud);
  await checkServerUnits(cloud);
  assert.deepEqual(await readTokens(cloud), tokens);
  for (const [name, token] of Object.entries(tokens)) assert.ok(!output.includes(token), `the output contains the ${name} token`);
  await checkVaultVoters(cloud, tokens);
  await checkNomadAccess(cloud, tokens);
  await checkClientLogin(cloud);
});
