// A chain, hosts and a checkout for the tests of recipes/coophive/production. Needs root, and a network and mounts of its
// own (`alone` in tests/real/parts.sh).
import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

import { Programs, here, json } from '../../fakes/coophive/programs.mjs';
import { cache, runbook, top } from '../../support/paths.mjs';
import { environment } from '../../support/processes.mjs';
import { waitForServer } from '../../support/wait.mjs';

const packages = join(cache, 'hardhat/node_modules');
export const ethers = createRequire(join(packages, 'of.js'))('ethers');
const rpc = 'http://127.0.0.1:8545';
export const url = 'https://solver.test';
export const names = ['admin', 'faucet', 'solver', 'mediator', 'resource_provider', 'job_creator', 'directory'];

export const call = async (method, ...params) => {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
  const answer = await json(rpc, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
  assert.equal(answer.error, undefined);
  return answer.result;
};

function must(...words) {
  const { status, stdout, stderr } = spawnSync(words[0], words.slice(1), { env: environment(), encoding: 'utf8' });
  assert.equal(status, 0, `${words.join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

export class Site {
  constructor(t) {
    this.programs = new Programs(t, { coophive: { packages } });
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
    const servers = hosts.map((host) => this.programs.start(`sh ${here}/production_host.sh ${join(this.folder, host)}`));
    let config = '';
    for (const [index, host] of hosts.entries()) {
      await waitForServer(servers[index], () => existsSync(join(this.folder, host, 'ready')), { seconds: 600 });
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
    return this.programs.start(`${runbook} ${words}`, { HOME: this.folder });
  }

  parameters() {
    return (
      `-p coophive=checkout -p rpc_url=${rpc} -p ws_url=${rpc.replace('http', 'ws')} ` +
      `-p chain_id=4242 -p host=vm1 -p provider_host=vm2 -p url=${url} ` +
      `-p certificate=${this.folder}/certificate.pem -p certificate_key=${this.folder}/key.pem`
    );
  }

  produce(more = '') {
    return this.runbook(`run recipes/production.lua --output plain ${this.parameters()}${more}`);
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
