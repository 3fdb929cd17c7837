// recipes/coophive/production for real: a chain where nobody has anything, two hosts with a systemd that is played, nginx
// with TLS, and CoopHive's programs as stand-ins. In a network of its own (tests/real/parts.sh says how), as root.
import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';

import { Programs, anvil, eventually, here, json } from '../../fakes/coophive/programs.mjs';

const top = join(here, '../../..');
const cache = process.env.RUNBOOK_REAL_CACHE ?? join(process.env.HOME, '.cache/runbook-real');
const packages = join(cache, 'hardhat/node_modules');
const ethers = createRequire(join(packages, 'of.js'))('ethers');
const rpc = 'http://127.0.0.1:8545';
const url = 'https://solver.test';
const names = ['admin', 'faucet', 'solver', 'mediator', 'resource_provider', 'job_creator', 'directory'];

const call = async (method, ...params) => {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
  const answer = await json(rpc, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
  assert.equal(answer.error, undefined);
  return answer.result;
};

function must(...words) {
  const { status, stdout, stderr } = spawnSync(words[0], words.slice(1), { encoding: 'utf8' });
  assert.equal(status, 0, `${words.join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

class Site {
  constructor(t) {
    this.programs = new Programs(t, { coophive: { packages } }, { RUNBOOK_REAL_CACHE: cache });
    this.folder = this.programs.folder;
    cpSync(join(here, '../../../examples/demo/coophive/checkout'), join(this.folder, 'checkout'), { recursive: true });
    cpSync(join(top, 'recipes/coophive'), join(this.folder, 'recipes'), { recursive: true });
  }

  /// solver.test is this machine, which trusts its certificate; hosts take over both when they start.
  makeName() {
    const [key, certificate] = ['key.pem', 'certificate.pem'].map((name) => join(this.folder, name));
    const subject = '-subj /CN=solver.test -addext subjectAltName=DNS:solver.test';
    const words = `req -x509 -newkey rsa:2048 -nodes -days 2 ${subject} -keyout ${key} -out ${certificate}`;
    must('openssl', ...words.split(' '));
    for (const [file, more] of [
      ['/etc/hosts', '\n127.0.0.1 solver.test\n'],
      ['/etc/ssl/certs/ca-certificates.crt', `\n${readFileSync(certificate)}`],
    ]) {
      const own = join(this.folder, file.split('/').at(-1));
      writeFileSync(own, readFileSync(file, 'utf8') + more);
      must('mount', '--bind', own, file);
    }
  }

  async startHosts(...hosts) {
    for (const host of hosts) this.programs.start(`sh ${here}/production_host.sh ${join(this.folder, host)}`);
    let config = '';
    for (const host of hosts) {
      await eventually(`${host} runs`, () => existsSync(join(this.folder, host, 'ready')));
      config += readFileSync(join(this.folder, host, 'config'), 'utf8').replace('Host server', `Host ${host}`);
      this.on(host, `echo '${JSON.stringify({ packages })}' >/usr/bin/coophive.json`);
    }
    writeFileSync(join(this.folder, 'ssh_config'), config);
    const ssh = `#!/bin/sh\nexec /usr/bin/ssh -F ${this.folder}/ssh_config "$@"\n`;
    writeFileSync(join(this.folder, 'ssh'), ssh, { mode: 0o755 });
  }

  /// A host with a docker for the web application and the faucet, whose sources are in git.
  prepareDocker(host) {
    const docker = `#!/bin/sh\nRUNBOOK_REAL_CACHE=${cache} exec ${process.execPath} ${here}/production_docker.mjs "$@"\n`;
    writeFileSync(join(this.folder, host, 'bin/docker'), docker, { mode: 0o755 });
    this.on(host, `sh ${here}/install.sh /usr/bin`);
    const told = JSON.stringify({ packages, port: 8085 });
    this.on(host, `echo '${told}' >/usr/bin/eth-faucet.json; echo '{ "port": 80 }' >/usr/bin/saas.json`);
    const [checkout, faucet] = ['checkout', 'eth-faucet'].map((name) => join(this.folder, name));
    cpSync(join(here, 'production_compose.yaml'), join(checkout, 'docker-compose.yaml'));
    writeFileSync(join(checkout, 'realm.json'), '{ "secret": "5ca0fc03-d625-456e-bca7-8e732309165f" }\n');
    writeFileSync(join(checkout, '.gitignore'), 'node_modules\nbin/\n');
    mkdirSync(join(this.folder, 'sources'));
    cpSync(faucet, join(this.folder, 'sources/eth-faucet'));
    for (const folder of [checkout, join(this.folder, 'sources')]) {
      must('git', '-C', folder, 'init', '--quiet');
      must('git', '-C', folder, 'add', '.');
    }
  }

  /// What a line of shell prints on a host.
  on(host, line) {
    return must('ssh', '-F', join(this.folder, host, 'config'), 'server', line);
  }

  runbook(words) {
    return this.programs.start(`${top}/build/runbook ${words}`, { HOME: this.folder });
  }

  produce(more = '') {
    return this.runbook(
      `run recipes/production.lua --output plain -p coophive=checkout -p rpc_url=${rpc} -p ws_url=${rpc.replace('http', 'ws')} ` +
        `-p chain_id=4242 -p host=vm1 -p provider_host=vm2 -p url=${url} ` +
        `-p certificate=${this.folder}/certificate.pem -p certificate_key=${this.folder}/key.pem${more}`,
    );
  }

  account(name) {
    return new ethers.Wallet(readFileSync(join(this.folder, 'keys/coophive', `${name}.key`), 'utf8').trim());
  }

  /// The settings of a program on its host, each line of which systemd takes.
  settings(host, name) {
    const lines = this.on(host, `cat /app/coophive/${name}.env`).trim().split('\n');
    return Object.fromEntries(lines.map((line) => /^([A-Za-z_][A-Za-z0-9_]*)=(.*)$/.exec(line).slice(1)));
  }

  /// What systemctl has started on a host, in order.
  started(host) {
    const asked = this.on(host, 'cat "$(dirname "$(which systemctl)")/asked"');
    return [...asked.matchAll(/^(?:re)?start (.*)\.service$/gm)].map(([, unit]) => unit);
  }

  /// Stops the process of a unit for a while, or has it go on.
  signal(host, name, unit) {
    this.on(host, `kill -${name} $(cat "$(dirname "$(which systemctl)")/units/${unit}.service/pid")`);
  }
}

async function ends(run) {
  await run.ended;
  assert.equal(run.exit, 0, run.out);
}

const sentBy = async (site, name) =>
  Number(await call('eth_getTransactionCount', site.account(name).address, 'latest'));

/// Nothing happens before the accounts have money.
async function isPaidFor(site, first) {
  await eventually('the keys are made', () => existsSync(join(site.folder, 'keys/coophive/directory.key')));
  assert.equal(statSync(join(site.folder, 'keys/coophive/admin.key')).mode & 0o777, 0o600);
  await eventually('it says who lacks money', () =>
    names.slice(0, 6).every((name) => first.out.includes(`ether at the address ${site.account(name).address}`)),
  );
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
  await eventually('the job runs', () => job.exit ?? job.out.includes('Deal agreed'));
  appendFileSync(join(site.folder, 'coophive'), '# a new version\n');
  const upgrade = site.produce();
  await eventually('it waits for the job', () => upgrade.exit ?? upgrade.out.includes('one job is running'));
  assert.deepEqual(site.started('vm1'), ['solver', 'nginx', 'mediator', 'job-creator']);
  site.signal('vm2', 'CONT', 'bacalhau');
  await ends(job);
  assert.match(readFileSync(/cat (\/.*stdout)\n/.exec(job.out)[1], 'utf8'), /< moo >/);
  await ends(upgrade);
  assert.deepEqual(site.started('vm1').slice(4), ['solver', 'mediator', 'job-creator']);
  assert.deepEqual(site.started('vm2'), ['bacalhau', 'resource-provider', 'resource-provider']);
}

async function isInReach(site) {
  const stopped = site.runbook('run recipes/units.lua --output plain -p action=stop -p host=vm2');
  await ends(stopped);
  assert.match(stopped.out, /resource-provider +\w+ on vm2/);
  const shown = site.runbook('run recipes/units.lua --output plain');
  await ends(shown);
  assert.equal(shown.out.match(/ active on vm1 /g)?.length, 3, shown.out);
  assert.doesNotMatch(shown.out, / active on vm2 /);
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
  await eventually('contracts are compiled', () => first.exit ?? existsSync(join(hardhat, 'artifacts/contracts')));
  await eventually('contracts are deployed', () => first.exit ?? existsSync(join(deployments, 'CoopHiveUsers.json')));
  await site.programs.kill(first);
  await ends(site.runbook('resume @last --output plain'));

  const { address } = JSON.parse(readFileSync(join(deployments, 'CoopHiveController.json'), 'utf8'));
  assert.equal(await sentBy(site, 'admin'), 20 + 4); // the deployment, and tokens for four
  isTold(site, address);
  await isPublic(site);
  await takesNewVersion(site);
  await isInReach(site);
});
