// recipes/coophive/production for real: a chain where nobody has anything, two hosts with a systemd that is played, nginx
// with TLS, and CoopHive's programs as stand-ins. In a network of its own (tests/real/parts.sh says how), as root.
import { strict as assert } from 'node:assert';
import { appendFileSync, existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { anvil, json } from '../../fakes/coophive/programs.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Site, call, ethers, names, url } from './site.mjs';

async function ends(run) {
  const { code, output } = await run.ended;
  assert.equal(code, 0, output);
}

const sentBy = async (site, name) =>
  Number(await call('eth_getTransactionCount', site.account(name).address, 'latest'));

/// Nothing happens before the accounts have money.
async function isPaidFor(site, first) {
  await waitUntil(() => existsSync(join(site.folder, 'keys/coophive/directory.key')), { process: first, seconds: 600 });
  assert.equal(statSync(join(site.folder, 'keys/coophive/admin.key')).mode & 0o777, 0o600);
  const isNamed = (name) => first.output.includes(`ether at the address ${site.account(name).address}`);
  await waitUntil(() => names.slice(0, 6).every(isNamed), { process: first, seconds: 600, every: 0.05, retryOn: Error });
  assert.equal(await sentBy(site, 'admin'), 0);
  for (const name of names.slice(0, 6)) {
    await call('anvil_setBalance', site.account(name).address, ethers.toQuantity(ethers.parseEther('5')));
  }
}

/// The web application and the faucet work, and nothing in their settings is what everybody knows.
async function isPublic(site) {
  const { services } = JSON.parse(site.on('vm3', 'cat /app/services.json'));
  const { secret } = JSON.parse(site.on('vm3', 'cat /app/coophive/saas/realm.json'));
  assert.match(secret, /^0x\w{64}$/);
  assert.equal(services.api.environment.KEYCLOAK_TOKEN, secret);
  assert.equal(services.frontend.build.target, 'deploy-frontend');
  assert.doesNotMatch(JSON.stringify(services), /known|--reload|172\.17/);
  const open = Object.entries(services).filter(([, { ports }]) => ports?.length);
  assert.deepEqual(open.map(([name]) => name).sort(), ['faucet', 'router']);
  assert.ok((await json('http://127.0.0.1/api/v1/modules')).includes('cowsay:v0.0.1'));
  assert.equal((await json('http://127.0.0.1:8085/api/info')).account, site.account('faucet').address);
}

function isTold(site, controller) {
  const key = (name) => site.account(name).privateKey;
  const shared = {
    WEB3_RPC_URL: 'ws://127.0.0.1:8545',
    WEB3_CONTROLLER_ADDRESS: controller,
    WEB3_CHAIN_ID: '4242',
    SERVICE_SOLVER: site.account('solver').address,
    SERVICE_MEDIATORS: site.account('mediator').address,
  };
  const expected = {
    solver: { ...shared, WEB3_PRIVATE_KEY: key('solver'), SERVER_PORT: '8080', SERVER_URL: url },
    mediator: { ...shared, WEB3_PRIVATE_KEY: key('mediator') },
    'job-creator': { ...shared, WEB3_PRIVATE_KEY: key('solver') },
    'resource-provider': { ...shared, WEB3_PRIVATE_KEY: key('resource_provider') },
    bacalhau: { BACALHAU_SERVE_IPFS_PATH: '/app/coophive/ipfs' },
  };
  for (const [name, its] of Object.entries(expected)) {
    const host = ['bacalhau', 'resource-provider'].includes(name) ? 'vm2' : 'vm1';
    const found = site.settings(host, name);
    for (const [variable, value] of Object.entries(its)) assert.equal(found[variable], value, `${variable} of ${name}`);
    assert.equal(site.on(host, `stat -c %a /app/coophive/${name}.env`), '600\n');
  }
}

/// Orders a cow as the job creator, by way of the proxy.
function order(site) {
  const { PATH, ...environment } = site.settings('vm1', 'mediator');
  environment.WEB3_PRIVATE_KEY = site.account('job_creator').privateKey;
  environment.DATA_DIR = join(site.folder, 'data');
  return site.programs.start('coophive run cowsay:v0.0.1 -i Message=moo', environment, join(site.folder, 'checkout'));
}

/// A new version is there while a job runs: the job ends well, and only then its programs are started anew.
async function takesNewVersion(site) {
  site.signal('vm2', 'STOP', 'bacalhau');
  const job = order(site);
  await waitUntil(() => job.output.includes('Deal agreed'), { process: job, seconds: 600 });
  appendFileSync(join(site.folder, 'coophive'), '# a new version\n');
  const upgrade = site.produce();
  await waitUntil(() => upgrade.output.includes('one job is running'), { process: upgrade, seconds: 600 });
  assert.deepEqual(site.started('vm1'), ['solver', 'nginx', 'mediator', 'job-creator']);
  site.signal('vm2', 'CONT', 'bacalhau');
  await ends(job);
  assert.match(readFileSync(/cat (\/.*stdout)\n/.exec(job.output)[1], 'utf8'), /< moo >/);
  await ends(upgrade);
  assert.deepEqual(site.started('vm1').slice(4), ['solver', 'mediator', 'job-creator']);
  assert.deepEqual(site.started('vm2'), ['bacalhau', 'resource-provider', 'resource-provider']);
}

/// Only the journal of a unit's current invocation shows whether it has lost the chain.
async function restartsDisconnected(site) {
  const line = '2026-01-01T10:00:00+02:00 ERR events.go:1 > error starting listeners: unexpected EOF';
  const logOf = (name) => join(site.folder, `vm1/bin/units/${name}.service/log`);
  appendFileSync(logOf('mediator'), `${line}\n`);
  appendFileSync(logOf('solver'), `2026-01-01T10:00:00Z INF solver.go:1 > add job offer="${line}"\n`);
  const before = site.started('vm1').length;
  await ends(site.produce());
  assert.deepEqual(site.started('vm1').slice(before), ['mediator']);
}

/// An edited contract is reported, and nothing is sent.
async function keepsContracts(site) {
  const source = join(site.folder, 'checkout/hardhat/contracts/ExampleClient.sol');
  writeFileSync(source, readFileSync(source, 'utf8').replace('cowsay:v0.0.1', 'cowsay:v0.0.2'));
  const rejected = site.produce();
  assert.equal((await rejected.ended).code, 12, rejected.output);
  assert.match(rejected.output, /since they were deployed: ExampleClient\n[^]*-p keep_contracts=true/);
  await ends(site.produce(' -p keep_contracts=true'));
  assert.equal(await sentBy(site, 'admin'), 20 + 4);
}

/// The README's way to abandon the deployed contracts.
async function replacesContracts(site, deployments) {
  renameSync(deployments, join(site.folder, 'abandoned'));
  await ends(site.runbook('state remove coophive/contracts/production'));
  await ends(site.produce());
  assert.equal(await sentBy(site, 'admin'), 20 + 4 + 20 + 3);
  isTold(site, JSON.parse(readFileSync(join(deployments, 'CoopHiveController.json'), 'utf8')).address);
}

async function isInReach(site) {
  const stopped = site.runbook('run recipes/units.lua --output plain -p action=stop -p host=vm2');
  await ends(stopped);
  assert.match(stopped.output, /resource-provider +\w+ on vm2/);
  const shown = site.runbook('run recipes/units.lua --output plain');
  await ends(shown);
  assert.equal(shown.output.match(/ active on vm1 /g)?.length, 3, shown.output);
  assert.doesNotMatch(shown.output, / active on vm2 /);
}

test('a public deployment, killed in the middle, takes a new version when no job runs', async (t) => {
  const site = new Site(t);
  site.makeName();
  await site.programs.until('Listening on', `${anvil()} --host 127.0.0.1 --chain-id 4242 --port 8545 --accounts 1`);
  await site.startHosts('vm1', 'vm2', 'vm3');
  site.prepareDocker('vm3');

  const first = site.produce(' -p saas_host=vm3 -p saas_url=http://127.0.0.1 -p eth_faucet=sources');
  await isPaidFor(site, first);
  const hardhat = join(site.folder, 'checkout/hardhat');
  const deployments = join(hardhat, 'deployments/production');
  await waitUntil(() => existsSync(join(hardhat, 'artifacts/contracts')), { process: first, seconds: 600 });
  await waitUntil(() => existsSync(join(deployments, 'CoopHiveUsers.json')), { process: first, seconds: 600 });
  await site.programs.kill(first);
  await ends(site.runbook('resume @last --output plain'));

  const { address } = JSON.parse(readFileSync(join(deployments, 'CoopHiveController.json'), 'utf8'));
  assert.equal(await sentBy(site, 'admin'), 20 + 4); // the deployment, and tokens for four
  isTold(site, address);
  await isPublic(site);
  await takesNewVersion(site);
  await restartsDisconnected(site);
  await keepsContracts(site);
  await replacesContracts(site, deployments);
  await isInReach(site);
});
