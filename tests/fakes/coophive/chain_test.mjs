// The contracts and the services on a chain (anvil), deployed by the real Hardhat; each test quotes what is known of
// the real ones. Needs what `tests/real/setup.sh hardhat` installs.
import { strict as assert } from 'node:assert';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';

import { cache } from '../../support/paths.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Programs, accounts, anvil, freePort, here, json, keysOf, solverAddress } from './programs.mjs';

const packages = join(cache, 'hardhat/node_modules');
const ethers = createRequire(join(packages, 'of.js'))('ethers');

/// Of a fresh chain, where six transfers came first.
const addresses = {
  CoopHiveToken: '0x0165878A594ca255338adfa4d48449f69242Eb8F',
  CoopHivePayments: '0xa513E6E4b8f2a923D98304ec87F64353C4D5C853',
  CoopHiveStorage: '0x610178dA211FEF7D417bC0e6FeD39F05609AD788',
  CoopHiveUsers: '0xA51c1fc2f0D1a1b8494Ed1FE312d7C3a78Ed91C0',
  CoopHiveMediationRandom: '0x9A676e781A523b5d0C0e43731313A708CB607508',
  CoopHiveOnChainJobCreator: '0x959922bE3CAee4b8Cd9a407cc3ac1C251C2007B1',
  ExampleClient: '0x9A9f2CCfdE556A7E9Ff0848998Aa4a0CFD8863AE',
  CoopHiveController: '0x59b670e9fA9D0A427751Af201D676719a970857b',
};
const requiredDeposit = 2n * 10n ** 18n;

/// A chain, a checkout that knows it, and the programs.
class Site {
  constructor(t) {
    this.programs = new Programs(t, { coophive: { packages }, 'eth-faucet': { packages } });
    this.checkout = join(this.programs.folder, 'checkout');
    this.hardhatFolder = join(this.checkout, 'hardhat');
    cpSync(join(here, '../../../examples/demo/coophive/checkout'), this.checkout, { recursive: true });
  }

  async startChain(id = 1337) {
    const port = await freePort();
    const url = `http://127.0.0.1:${port}`;
    await this.programs.until('Listening on', `${anvil()} --host 127.0.0.1 --chain-id ${id} --port ${port}`);
    return url;
  }

  hardhat(words, environment = {}) {
    const all = { GETH_URL: this.url, HARDHAT_DISABLE_TELEMETRY_PROMPT: 'true', ...environment };
    return this.programs.run(`${this.hardhatFolder}/node_modules/.bin/hardhat ${words}`, all, this.hardhatFolder);
  }

  call(method, ...params) {
    return this.provider.send(method, params);
  }

  deployment(name) {
    return JSON.parse(readFileSync(join(this.hardhatFolder, 'deployments/geth', name), 'utf8'));
  }

  contract(name, account = 'admin') {
    return new ethers.Contract(addresses[name], this.deployment(`${name}.json`).abi, this.wallet(account));
  }

  wallet(account) {
    return new ethers.Wallet(accounts[account], this.provider);
  }

  /// The variables of a service on this chain.
  keys(account, more = {}) {
    const chain = {
      WEB3_RPC_URL: this.url.replace('http', 'ws'),
      WEB3_CONTROLLER_ADDRESS: addresses.CoopHiveController,
    };
    return keysOf(account, { ...chain, ...more });
  }
}

async function begin(t) {
  const site = new Site(t);
  assert.equal((await site.programs.run('yarn install --frozen-lockfile', {}, site.hardhatFolder)).code, 0);
  site.url = await site.startChain();
  site.provider = new ethers.JsonRpcProvider(site.url, 1337, { staticNetwork: true, cacheTimeout: -1 });
  t.after(() => site.provider.destroy());
  return site;
}

async function deploys(site) {
  const admin = site.wallet('admin');
  for (let nonce = 0; nonce < 6; nonce++) await (await admin.sendTransaction({ to: solverAddress, value: 1 })).wait();
  const { code, output } = await site.hardhat('deploy --network geth');
  assert.equal(code, 0, output);
  assert.match(output, /^admin: 0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266$/m);
  assert.match(output, /^deploying "CoopHiveToken" \(tx: 0x\w+\)\.\.\.: deployed at 0x0165\w+ with \d+ gas$/m);
  assert.match(output, /^executing CoopHivePayments\.initialize \(tx: 0x\w+\) \.\.\.: performed with \d+ gas$/m);
  for (const [name, address] of Object.entries(addresses)) {
    assert.equal(site.deployment(`${name}.json`).address, address, name);
    assert.notEqual(await site.call('eth_getCode', address, 'latest'), '0x', name);
  }
  assert.equal(await admin.getNonce(), 26);
  assert.deepEqual(Object.keys(site.deployment('.migrations.json')), [
    'deployToken',
    'deployPayments',
    'deployStorage',
    'deployUsers',
    'deployMediation',
    'deployJobCreator',
    'deployController',
  ]);
}

/// Selectors and slots as they were read from the real contracts.
async function isWired(site) {
  const ask = async (name, selector) =>
    ethers.getAddress(
      `0x${(await site.call('eth_call', { to: addresses[name], data: selector }, 'latest')).slice(26)}`,
    );
  const getController = '0xc57380a2';
  assert.equal(await ask('CoopHivePayments', '0x10fe9ae8'), addresses.CoopHiveToken);
  assert.equal(await ask('CoopHiveToken', getController), addresses.CoopHivePayments);
  assert.equal(await ask('CoopHiveOnChainJobCreator', getController), solverAddress);
  for (const name of ['CoopHiveStorage', 'CoopHivePayments', 'CoopHiveMediationRandom']) {
    assert.equal(await ask(name, getController), addresses.CoopHiveController);
  }
  const getters = {
    CoopHiveStorage: '0x393a4d34',
    CoopHiveUsers: '0x93dbed3e',
    CoopHivePayments: '0xd48b1084',
    CoopHiveMediationRandom: '0x155329ea',
    CoopHiveOnChainJobCreator: '0x0aca35ce',
  };
  for (const [name, getter] of Object.entries(getters)) {
    assert.equal(await ask('CoopHiveController', getter), addresses[name]);
  }
  const flag = async (name, slot, offset) => {
    const word = await site.call('eth_getStorageAt', addresses[name], ethers.toQuantity(slot), 'latest');
    return Number((BigInt(word) >> BigInt(8 * offset)) & 255n);
  };
  for (const name of ['CoopHiveController', 'CoopHiveUsers', 'ExampleClient']) assert.equal(await flag(name, 0, 20), 1);
  for (const name of ['CoopHivePayments', 'CoopHiveStorage', 'CoopHiveMediationRandom', 'CoopHiveOnChainJobCreator']) {
    assert.equal(await flag(name, 1, 21), 1, name);
  }
  const supply = await site.call('eth_getStorageAt', addresses.CoopHiveToken, '0x4', 'latest');
  assert.equal(BigInt(supply), 10n ** 27n);
}

async function isNotResumable(site) {
  const again = await site.hardhat('deploy --network geth');
  assert.equal(again.code, 0);
  assert.match(again.output, /^Nothing to compile\n(No need to generate any newer typings\.\n)?$/);
  const file = join(site.hardhatFolder, 'deployments/geth/.migrations.json');
  const { deployStorage, ...rest } = site.deployment('.migrations.json');
  writeFileSync(file, JSON.stringify(rest));
  const cut = await site.hardhat('deploy --network geth');
  assert.equal(cut.code, 1);
  assert.match(cut.output, /reusing "CoopHiveStorage" at 0x6101/);
  assert.match(cut.output, /Initializable: contract is already initialized/);
  writeFileSync(file, JSON.stringify({ deployStorage, ...rest }));
}

async function registers(site) {
  const { programs } = site;
  const port = await freePort();
  const solver = site.keys('solver', { SERVER_PORT: port, SERVER_URL: `http://localhost:${port}` });
  const wrong = programs.start('coophive solver', { ...solver, WEB3_CONTROLLER_ADDRESS: addresses.CoopHiveToken });
  const http = programs.start('coophive solver', { ...solver, WEB3_RPC_URL: site.url });
  const first = await programs.until(`solver registered=${solverAddress}`, 'coophive solver', solver);
  const users = site.contract('CoopHiveUsers');
  assert.deepEqual([...(await users.showUsersInList(0))], [solverAddress]);
  assert.equal((await users.getUser(solverAddress)).url, solver.SERVER_URL);
  assert.deepEqual([wrong.hasEnded, wrong.output, http.hasEnded, http.output], [false, '', false, '']);
  for (const one of [wrong, http, first]) await programs.kill(one);
  await programs.until('solver exists', 'coophive solver', solver);
  site.api = `${solver.SERVER_URL}/api/v1`;
}

async function doesJobs(site) {
  const { programs } = site;
  programs.tell('bacalhau', { port: await freePort() });
  programs.start('bacalhau serve');
  await programs.until('add resource offer', 'coophive resource-provider', site.keys('resource_provider'));
  const job = programs.start('coophive run cowsay:v0.0.1 -i Message=moo', site.keys('job_creator'));
  await waitUntil(() => programs.running.at(-2).output.match(/Insufficient balance/g)?.length > 1, { seconds: 600 });
  assert.equal(job.hasEnded, false);
  const token = site.contract('CoopHiveToken');
  for (const name of ['resource_provider', 'job_creator', 'solver']) {
    await (await token.transfer(site.wallet(name).address, 10n ** 23n)).wait();
  }
  assert.equal((await job.ended).code, 0);
  assert.match(job.output, /job completed/);
}

async function doesJobsOnChain(site) {
  await site.programs.until('', 'coophive jobcreator', site.keys('solver'));
  const jobs = site.contract('CoopHiveOnChainJobCreator');
  await waitUntil(async () => (await jobs.getRequiredDeposit()) === requiredDeposit, { seconds: 600, every: 0.05, retryOn: Error });
  const token = site.contract('CoopHiveToken', 'job_creator');
  const client = site.contract('ExampleClient', 'job_creator');
  await (await token.approve(solverAddress, requiredDeposit)).wait();
  const before = await token.balanceOf(solverAddress);
  const { logs } = await (await client.runCowsay('moo')).wait();
  const [id] = logs.map((log) => client.interface.parseLog(log)).find((event) => event?.name === 'JobCreated').args;
  assert.match(await waitUntil(() => client.getJobResult(id), { seconds: 600, every: 0.05, retryOn: Error }), /^Qm/);
  assert.equal((await token.balanceOf(solverAddress)) - before, requiredDeposit);
}

async function givesOnce(site) {
  const port = await freePort();
  site.programs.tell('eth-faucet', { packages, port });
  const words = 'eth-faucet --faucet.amount=100 --faucet.tokenamount=100 --faucet.minutes=1';
  const environment = { PRIVATE_KEY: accounts.admin.slice(2), TOKEN_ADDRESS: addresses.CoopHiveToken };
  const lost = await site.programs.run(words, {
    ...environment,
    WEB3_PROVIDER: `http://127.0.0.1:${await freePort()}`,
  });
  assert.match(lost.output, /^panic: /);
  site.programs.start(words, { ...environment, WEB3_PROVIDER: site.url.replace('127.0.0.1', 'geth') });
  const api = `http://127.0.0.1:${port}/api`;
  const info = await waitUntil(() => json(`${api}/info`), { seconds: 600, every: 0.05, retryOn: Error });
  assert.deepEqual(info, { account: site.wallet('admin').address, network: 'testnet', payout: '100', symbol: 'ETH' });
  const claim = (body) => fetch(`${api}/claim`, { method: 'POST', body });
  const { address } = ethers.Wallet.createRandom();
  assert.equal((await claim('{')).status, 400);
  assert.equal((await claim(JSON.stringify({ address, more: 1 }))).status, 400);
  const given = await claim(JSON.stringify({ address }));
  assert.equal(given.status, 200);
  assert.match((await given.json()).msg, /^Txhash: 0x\w{64}, TokenTxhash: 0x\w{64}$/);
  assert.equal((await claim(JSON.stringify({ address }))).status, 429);
  assert.equal(await site.provider.getBalance(address), 10n ** 20n);
  assert.equal(await site.contract('CoopHiveToken').balanceOf(address), 10n ** 20n);
}

async function knowsItsChain(site) {
  const wrong = await site.hardhat('deploy --network geth', { GETH_URL: await site.startChain(31337) });
  assert.match(wrong.output, /HH101: Hardhat was set to use chain id 1337, but connected to a chain with id 31337/);
  const down = await site.hardhat('deploy --network geth', { GETH_URL: `http://127.0.0.1:${await freePort()}` });
  assert.match(down.output, /HH108: Cannot connect to the network geth/);
}

async function readsKeysTooEarly(site) {
  const { address, privateKey } = ethers.Wallet.createRandom();
  writeFileSync(
    join(site.checkout, 'prod.env'),
    `export ADMIN_PRIVATE_KEY=${privateKey}\nexport ADMIN_ADDRESS=${address}\n`,
  );
  writeFileSync(
    join(site.hardhatFolder, 'production.config.ts'),
    "import config from './hardhat.config';\n" +
      'config.networks!.production = { url: process.env.GETH_URL, accounts: [process.env.ADMIN_PRIVATE_KEY!] };\n' +
      'export default config;\n',
  );
  const words = '--config production.config.ts deploy --network production';
  const { code, output } = await site.hardhat(words, { DOTENV_CONFIG_PATH: '../prod.env' });
  assert.equal(code, 1);
  assert.match(output, /admin: 0xf39Fd6/);
  assert.match(output, /Unknown Signer for account: 0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266/);
  await site.call('anvil_setBalance', address, ethers.toQuantity(10n ** 19n));
  const right = await site.hardhat(words, { ADMIN_PRIVATE_KEY: privateKey, ADMIN_ADDRESS: address });
  assert.equal(right.code, 0, right.output);
  assert.match(right.output, new RegExp(`admin: ${address}`));
}

async function forgetsNothing(site) {
  await site.call('anvil_reset');
  const { code, output } = await site.hardhat('deploy --network geth');
  assert.equal(code, 0);
  assert.match(output, /^Nothing to compile\n/);
  assert.equal(await site.call('eth_getCode', addresses.CoopHiveToken, 'latest'), '0x');
}

test('on a chain', async (t) => {
  const site = await begin(t);
  const says = (quote, check) => t.test(quote, () => check(site));
  await says('"Deploy sequence … 20 admin transactions", and the addresses they give', deploys);
  await says('"Idempotent probes": the wiring, the flags and their slots', isWired);
  await says('"Scripts are not resumable": initialize is sent again and reverts', isNotResumable);
  await says(
    '"Chain-side proof: showUsersInList(0) contains the solver"; one that cannot register "hangs silently"',
    registers,
  );
  await says(
    '"A resource provider without tokens logs Insufficient balance again and again, and the job waits"',
    doesJobs,
  );
  await says(
    '"On JobAdded → transferFrom(payee → solver, 2 ether) …, after ResultsAccepted → submitResults"',
    doesJobsOnChain,
  );
  await says(
    '"faucet ready: GET /api/info …; 429 when the same address claims again; 400 on malformed JSON"',
    givesOnce,
  );
  await says('"Node down: HH108; wrong chain: HH101"', knowsItsChain);
  await says('"DOTENV_CONFIG_PATH does not work. Working form: export the file\'s variables"', readsKeysTooEarly);
  await says('"Chain reset but deployments/geth kept: deploy does nothing (exit 0)"', forgetsNothing);
});
