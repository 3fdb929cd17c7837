// One machine: its process, its files, and what its programs are told (units.mjs, systemctl.mjs).
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, lstatSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer as createPage } from 'node:http';
import { createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { journalctl, systemctl } from './systemctl.mjs';
import { Units } from './units.mjs';

const here = dirname(fileURLToPath(import.meta.url));

// systemctl and journalctl on a machine ask here what to print.
const client = `#!${process.execPath}
const { basename, dirname, join } = require('node:path');
const socket = require('node:net').connect(join(dirname(__dirname), 'systemd'));
socket.end(JSON.stringify([basename(__filename), ...process.argv.slice(2)]));
let text = '';
socket.on('data', (more) => (text += more)).on('end', () => {
  const { exit = 0, out = '', err = '' } = JSON.parse(text);
  process.stdout.write(out);
  process.stderr.write(err);
  process.exitCode = exit;
});
`;

// The machine's own consul is at 127.0.0.1 for those who are on it.
const curl = (address) => `#!/bin/sh
exec /usr/bin/curl --connect-to 127.0.0.1:8500:${address}:8500 --connect-to localhost:8500:${address}:8500 "$@"
`;

export class Machine {
  /// `key` may log in. `site`: { cloud, consul, told(name), note(line) }.
  constructor(site, { id, name, address, key, userData }) {
    Object.assign(this, { ...site, id, name, address, key, userData, folder: join(site.cloud, 'machines', id) });
    this.units = new Units(name, {
      address,
      consul: site.consul,
      told: () => site.told(name),
      mark: (path, text) => this.write(path, text),
      hasAcls: () => this.hasAcls(),
      hasSystem: () => Boolean(lstatSync(`${this.root()}/run/current-system`, { throwIfNoEntry: false })),
    });
  }

  /// The machine's first process, which `unshare` has started.
  first() {
    const { pid } = this.process;
    return Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ')[0]);
  }

  /// The machine's files, as this one sees them.
  root() {
    return `/proc/${this.first()}/root`;
  }

  hasAcls() {
    const file = `${this.root()}/etc/consul.d/acl-enabled`;
    return !existsSync(file) || readFileSync(file, 'utf8') !== 'false\n';
  }

  write(path, text) {
    const file = `${this.root()}${path}`;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }

  answer(line) {
    const [program, ...words] = JSON.parse(line);
    return program === 'journalctl' ? journalctl(this.units, words) : systemctl(this.units, words);
  }

  /// Its programs, and who answers them.
  prepare(hasConsul) {
    const bin = join(this.folder, 'bin');
    mkdirSync(bin, { recursive: true });
    for (const name of ['nix-env', 'nix-store']) copyFileSync(join(this.cloud, 'bin', name), join(bin, name));
    for (const name of ['systemctl', 'journalctl']) writeFileSync(join(bin, name), client, { mode: 0o755 });
    writeFileSync(join(this.folder, 'authorized_keys'), this.key);
    const systemd = createServer({ allowHalfOpen: true }, (socket) => {
      let text = '';
      socket.on('data', (more) => (text += more));
      socket.on('end', async () => socket.end(JSON.stringify(await this.answer(text))));
    });
    this.servers = [systemd.listen(join(this.folder, 'systemd'))];
    if (!hasConsul) return;
    writeFileSync(join(bin, 'curl'), curl(this.address), { mode: 0o755 });
    this.servers.push(createPage((...asked) => this.consulAnswers(...asked)).listen(8500, this.address));
  }

  /// Resolves when it is ready for its first system.
  async boot(isSettled) {
    const told = this.told(this.name);
    const { boots_after: bootsAfter = 0, ready_after: readyAfter = 0 } = isSettled ? {} : told;
    this.prepare(!told.real_consul);

    await sleep(bootsAfter * 1000);
    if (this.isGone) return;
    const log = openSync(join(this.folder, 'log'), 'a');
    const words = [join(here, 'machine.sh'), this.folder, this.address, this.name];
    this.process = spawn('sh', words, { stdio: ['ignore', log, log] });
    this.process.on(
      'exit',
      () => this.isGone || this.note(`died ${this.name} ${this.id}: see ${join(this.folder, 'log')}`),
    );
    while (!this.isGone && !readFileSync(join(this.folder, 'log'), 'utf8').includes('Server listening'))
      await sleep(50);
    if (isSettled) this.units.settle();
    await sleep(readyAfter * 1000);
    if (this.isGone) return;
    if (this.userData) this.write('/etc/ready', 'true');
    this.note(`ready ${this.name} ${this.address}`);
  }

  /// As much of consul's API as says whether the cluster stands.
  consulAnswers({ url }, response) {
    const { consul } = this;
    if (!consul.runs(this.name)) return response.destroy();
    if (url.startsWith('/v1/acl/')) return response.writeHead(this.hasAcls() ? 403 : 401).end();
    if (url === '/v1/agent/health/service/name/vault')
      return response.writeHead(this.units.find('vault').state === 'active' ? 200 : 404).end();
    const peers = consul.peers();
    const addressOf = (name) => `${consul.servers.get(name).address}:8300`;
    const answers = {
      '/v1/status/leader': () => (consul.hasLeader() ? addressOf(peers[0]) : ''),
      '/v1/status/peers': () => peers.map(addressOf),
      '/v1/agent/members': () =>
        [...consul.servers.keys()].map((Name) => ({
          Name,
          Addr: addressOf(Name).split(':')[0],
          Status: peers.includes(Name) ? 1 : 4,
        })),
    };
    const answer = answers[url.split('?')[0]];
    response.writeHead(answer ? 200 : 404, { 'Content-Type': 'application/json' });
    response.end(answer && JSON.stringify(answer()));
  }

  /// Resolves when nothing of it is left.
  async end() {
    this.isGone = true;
    this.units.end();
    for (const server of this.servers) server.close();
    if (!this.process || this.process.exitCode !== null || this.process.signalCode) return;
    const ended = once(this.process, 'exit');
    process.kill(this.first() || this.process.pid, 'SIGKILL');
    await ended;
  }
}
