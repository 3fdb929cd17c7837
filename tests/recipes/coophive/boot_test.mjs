// `boot` with the real Hardhat, geth and anvil: kills, changed inputs, and an undo.
// Needs `sh tests/real/setup.sh geth hardhat`, and a network of its own.
import assert from 'node:assert/strict';
import { cpSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';

import { anvil } from '../../fakes/coophive/programs.mjs';
import { cache, Project, runbook, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

const { Contract, JsonRpcProvider, Wallet, parseEther } = createRequire(join(cache, 'hardhat/node_modules/of.js'))('ethers');

const BOOT = join(top, 'recipes/coophive/boot.lua');
const URL = 'http://127.0.0.1:8545';
const NAMES = ['admin', 'faucet', 'solver', 'mediator', 'resource_provider', 'job_creator', 'directory'];
const DEPLOYMENT = 20 + 6; // transactions for the contracts and tokens
const FIRST_BOOT = 6 + DEPLOYMENT;
const PLANNED = [
  'start the chain', 'wait for the chain', 'calculate required funds', 'fund the admin', 'fund accounts', 'compile the contracts',
  'check the deployment records', 'configure the hardhat network', 'deploy the contracts',
  'check the contracts', 'record the contracts', 'transfer tokens',
];

class Checkout extends Project {
  wallets = Object.fromEntries(NAMES.map((name) => [name, Wallet.createRandom()]));

  constructor(t, node) {
    super(t, { HARDHAT_DISABLE_TELEMETRY_PROMPT: 'true', PATH: `${join(anvil(), '..')}:${join(cache, 'bin')}:${process.env.PATH}` });
    cpSync(join(top, 'examples/demo/coophive/checkout'), this.path('coophive'), { recursive: true });
    symlinkSync(join(cache, 'hardhat/node_modules'), this.path('coophive/hardhat/node_modules'));
    this.writeAccounts();
    this.params = { coophive: 'coophive', node };
    this.chain = new JsonRpcProvider(URL, 1337, { staticNetwork: true, cacheTimeout: -1 });
    this.defer(async () => {
      await this.runbook('cancel', '@last');
      await this.runbook('run', join(top, 'recipes/coophive/stop.lua'));
    });
  }

  /** Writes .env with the line endings of Windows. */
  writeAccounts(replaced = {}) {
    const lines = Object.entries({ ...this.wallets, ...replaced }).map(([name, { address, privateKey }]) =>
      `export ${name.toUpperCase()}_ADDRESS=${address}\r\nexport ${name.toUpperCase()}_PRIVATE_KEY=${privateKey}\r\n`);
    this.write('coophive/.env', lines.join(''));
  }

  args(params = {}) {
    return [BOOT, ...Object.entries({ ...this.params, ...params }).flatMap(([name, value]) => ['-p', `${name}=${value}`])];
  }

  boot(exit, params, ...flags) {
    return this.exits(exit, 'run', ...this.args(params), ...flags);
  }

  sent() {
    return this.chain.getTransactionCount(this.wallets.admin.address);
  }

  token() {
    const { address, abi } = JSON.parse(this.read('coophive/hardhat/deployments/geth/CoopHiveToken.json'));
    return new Contract(address, abi, this.chain);
  }

  async assertFunded({ address }) {
    assert.deepEqual([await this.chain.getBalance(address), await this.token().balanceOf(address)], [parseEther('1000'), parseEther('100000')]);
  }

  /** Edits a file, and returns a function that restores it. */
  edit(file, before, after) {
    const text = this.read(`coophive/${file}`);
    assert.ok(text.includes(before), `${file} has no ${before}`);
    this.write(`coophive/${file}`, text.replace(before, after));
    return () => this.write(`coophive/${file}`, text);
  }
}

const startedSteps = (stdout) =>
  stdout.split('\n').slice(0, -1).map(JSON.parse).filter(({ type }) => type === 'step.started').map(({ step }) => step);

test('a boot on geth survives a kill at every step, and works again after clean', async (t) => {
  const project = new Checkout(t, 'geth');
  const plan = await project.exits(0, 'plan', ...project.args());
  for (const step of PLANNED) assert.match(plan, new RegExp(`^${step}`, 'm'));

  const killed = new Set();
  for (let args = ['run', ...project.args()]; ; args = ['resume']) {
    const session = project.start(runbook, ...args, '--output', 'json');
    const newStep = () => startedSteps(session.stdout).find((step) => !killed.has(step));
    await waitUntil(() => newStep() || session.hasEnded, { seconds: 600 });
    killed.add(newStep());
    session.child.kill('SIGKILL');
    const { code, output } = await session.ended;
    assert.ok([0, null].includes(code), output);
    if (JSON.parse((await project.runbook('status', '--output', 'json')).stdout).state === 'ok') break;
  }
  assert.equal(await project.sent(), FIRST_BOOT);
  for (const name of NAMES.slice(1)) await project.assertFunded(project.wallets[name]);

  // The next chain has the same genesis block, but not the payments.
  await project.exits(0, 'run', join(top, 'recipes/coophive/clean.lua'), '-p', 'coophive=coophive', '--approve', 'remove the chain');
  const { output } = await project.runbook('run', ...project.args(), '--until', 'compile the contracts');
  assert.equal(await project.sent(), 6, output);
});

test('a boot on anvil applies each input, or fails', async (t) => {
  const project = new Checkout(t, 'anvil');

  await t.test('a port that another program uses is an error', async (t) => {
    const other = new Project(t);
    await other.serve([anvil(), '--port', '8545'], ({ stdout }) => stdout.includes('Listening'));
    assert.match(await project.boot(1), /RB0901[^]*node=running/);
    await project.exits(0, 'cancel', '@last');
  });

  let first;
  await t.test('a resume stops for a corrected .env, and then funds the new account on the same chain', async () => {
    await project.runbook('run', ...project.args(), '--until', 'compile the contracts');
    const { hash } = await project.chain.getBlock(1);
    project.wallets.mediator = Wallet.createRandom();
    project.writeAccounts();
    assert.match(await project.exits(11, 'resume'), /RB1227/);
    await project.exits(0, 'resume', '--from', 'start the chain', '--yes');
    await project.assertFunded(project.wallets.mediator);
    assert.deepEqual([await project.sent(), (await project.chain.getBlock(1)).hash], [FIRST_BOOT + 1, hash]);
    first = JSON.parse(await project.sh(`${runbook} status --output json`)).run;
  });

  /** Runs boot, which must end with this exit code and message, and leave the chain as it is. */
  async function changesNothing(exit, params, message) {
    const { hash } = await project.chain.getBlock('latest');
    assert.match((await project.boot(exit, params)).replace(/\s+/g, ' '), message);
    assert.equal((await project.chain.getBlock('latest')).hash, hash);
  }

  async function rejectsEdit(file, before, after, message) {
    const restore = project.edit(file, before, after);
    await changesNothing(12, {}, message).finally(restore);
  }

  async function rejectsAccount(name, message) {
    const wallet = Wallet.createRandom();
    project.writeAccounts({ [name]: wallet });
    assert.match(await project.boot(12).finally(() => project.writeAccounts()), message);
  }

  const PARAMETERS = {
    chain_id: () => changesNothing(12, { chain_id: 31337 }, /chain_id=1337.*coophive\/clean/),
    rpc_url: () => changesNothing(12, { rpc_url: 'http://127.0.0.1:9545' }, /rpc_url=http:\/\/127.0.0.1:8545.*coophive\/clean/),
    node: () => changesNothing(12, { node: 'geth' }, /node=anvil.*coophive\/clean/),
    async coophive() { // a fresh clone, which lacks Hardhat's records
      await project.sh('cp -a coophive clone; rm -r clone/hardhat/deployments');
      await changesNothing(12, { coophive: 'clone' }, /already has CoopHiveToken.*redeploy=true/);
    },
    async redeploy() {
      const sent = await project.sent();
      project.edit('hardhat/deploy/001_token.ts', 'CoopHive Token', 'New Token');
      await project.boot(0, { redeploy: true });
      assert.deepEqual([await project.token().name(), await project.sent()], ['New Token', sent + DEPLOYMENT]);
    },
  };
  const FILES = {
    async '.env'() {
      await rejectsAccount('admin', /the admin is now/);
      await rejectsAccount('solver', /the address of\s+solver/);
      project.wallets.faucet = Wallet.createRandom();
      project.writeAccounts();
      await project.boot(0);
      await project.assertFunded(project.wallets.faucet);
    },
    'hardhat/contracts': () => rejectsEdit('hardhat/contracts/ExampleClient.sol', 'v0.0.1', 'v0.0.2', /deployed: ExampleClient/),
    'hardhat/deploy': () => rejectsEdit('hardhat/deploy/001_token.ts', "'LP'", "'HIVE'", /ran: deploy\/001_token.ts.*redeploy=true/),
    'hardhat/hardhat.config.ts': () => rejectsEdit('hardhat/hardhat.config.ts', "'shanghai'", "'paris'", /deployed: CoopHiveController/),
  };

  await t.test('a second run changes nothing, also after a comment was added to a deploy script', async () => {
    project.edit('hardhat/deploy/001_token.ts', 'const deployToken', '// Creates the token.\nconst deployToken');
    await changesNothing(0, {}, /controller: 0x/);
  });

  const { params } = JSON.parse(await project.sh(`${runbook} show ${BOOT} --output json`));
  assert.deepEqual(Object.keys(PARAMETERS).sort(), params.map(({ name }) => name).sort());
  for (const [name, check] of Object.entries({ ...PARAMETERS, ...FILES })) await t.test(name, check);

  await t.test('an undo of the first run stops the chain', async () => {
    const { code, output } = await project.runbook('undo', first, '--yes');
    assert.equal(code, 12, output);
    await project.exits(0, 'undo', first, '--yes', '--despite', /--despite (\S+)/.exec(output)[1]);
    await assert.rejects(fetch(URL));
  });
});
