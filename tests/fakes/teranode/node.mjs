// Nodes of the stand-in, as tests start them: with ports and a folder of their own.
import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { environment, start } from '../../support/processes.mjs';
import { waitForServer, waitUntil } from '../../support/wait.mjs';
import { freePort } from '../coophive/programs.mjs';

const here = fileURLToPath(new URL('.', import.meta.url));

/// The keys of all ports. Each process opens the first two, so that each needs others.
const ofProcess = ['HEALTH_CHECK_PORT', 'PROFILE_PORT'];
const ofNode = readFileSync(join(here, 'settings.conf'), 'utf8')
  .match(/^\w+_PORT(?= = )/gm)
  .filter((key) => !ofProcess.includes(key));

const isOpen = (port) =>
  new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => socket.destroy() && resolve(true)).on('error', () => resolve(false));
  });

export { freePort };

export const portsOfNode = async () => {
  const ports = {};
  for (const key of ofNode) ports[key] = await freePort();
  return ports;
};

/// Makes the folder what /app is in the image.
export function install(folder, ...values) {
  const { status, stderr } = spawnSync('sh', [join(here, 'install.sh'), folder, ...values], { encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
}

export class Node {
  /// `settings` go into settings_local.conf. Ends with the test `t`.
  static async begin(t, settings = {}) {
    const node = new Node();
    node.folder = mkdtempSync(join(tmpdir(), 'teranode-'));
    install(node.folder);
    node.ports = await portsOfNode();
    node.running = [];
    t.after(async () => {
      await Promise.all(node.running.map((one) => one.kill()));
      rmSync(node.folder, { recursive: true });
    });
    node.set({ blockchain_store: 'sqlite:///blockchain', utxostore: 'sqlite:///utxostore', ...node.ports, ...settings });
    return node;
  }

  set(settings) {
    const lines = Object.entries(settings).map(([key, value]) => `${key} = ${value}\n`);
    appendFileSync(join(this.folder, 'settings_local.conf'), lines.join(''));
  }

  /// A process with these services, or with all. It also has the methods `kill`, `feels` and `isWell`.
  async start(services = [], env = {}) {
    const health = await freePort();
    const flags = services.length > 0 ? ['-all=0', ...services.map((name) => `-${name}=1`)] : [];
    const words = ['--pdeathsig', 'KILL', join(this.folder, 'teranode.run'), ...flags];
    const one = start(['setpriv', ...words], {
      cwd: this.folder,
      env: environment({ SETTINGS_CONTEXT: 'dev', HEALTH_CHECK_PORT: health, PROFILE_PORT: await freePort(), ...env }),
    });
    one.health = health;
    one.kill = (signal = 'SIGKILL') => one.child.kill(signal) && one.ended;
    /// The health that it tells of: "200", "503", or nothing while it does not answer.
    one.feels = async () => {
      const answer = await fetch(`http://127.0.0.1:${health}/health`).catch(() => undefined);
      return answer && (await answer.json()).status;
    };
    one.isWell = async () => {
      await waitUntil(async () => (await one.feels()) === '200', { process: one, retryOn: Error });
      // Some services report that they are healthy before they open their ports.
      const report = await (await fetch(`http://127.0.0.1:${health}/health`)).json();
      await waitUntil(() => one.stdout.match(/ started$/gm)?.length >= report.services.length, { process: one });
    };
    this.running.push(one);
    return one;
  }

  cli(...words) {
    const env = environment({ SETTINGS_CONTEXT: 'dev' });
    const { status, stdout, stderr } = spawnSync(join(this.folder, 'teranode-cli'), words, { cwd: this.folder, env, encoding: 'utf8' });
    return { code: status, out: stdout, error: stderr };
  }

  async rpc(method, ...params) {
    const answer = await this.post(JSON.stringify({ jsonrpc: '1.0', id: 'test', method, params }));
    const { result, error } = await answer.json();
    if (error) throw Object.assign(new Error(error.message), error);
    return result;
  }

  post(body, login = 'bitcoin:bitcoin') {
    const headers = { authorization: `Basic ${Buffer.from(login).toString('base64')}` };
    return fetch(`http://127.0.0.1:${this.ports.TERANODE_RPC_PORT}/`, { method: 'POST', body, headers });
  }

  asset(path, options) {
    return fetch(`http://127.0.0.1:${this.ports.ASSET_HTTP_PORT}${path}`, options);
  }

  async height() {
    return (await this.rpc('getmininginfo')).blocks;
  }

  /// Once its state machine answers.
  state() {
    return waitUntil(() => /^Current state: (\w+)$/m.exec(this.cli('getfsmstate').out)?.[1]);
  }
}

/// What the services of several processes need: Kafka, Aerospike and PostgreSQL, each as far as the stand-in asks.
/// Returns the settings that lead there; `database(name)` is the URL of one, teranode1 to teranode3.
export async function startDependencies(t) {
  const folder = mkdtempSync(join(tmpdir(), 'teranode-'));
  install(folder);
  const [kafka, aerospike, postgres] = [await freePort(), await freePort(), await freePort()];
  writeFileSync(
    join(folder, 'aerospike.conf'),
    `network { service { \n address 127.0.0.1 \n port ${aerospike} \n } }\n namespace utxo-store { }\n`,
  );
  const logins = [1, 2, 3].map((number) => `miner${number}:secret@teranode${number}`);
  const servers = [
    ['redpanda', 'start', '--kafka-addr', `127.0.0.1:${kafka}`],
    ['asd', '--config-file', 'aerospike.conf'],
    ['postgres', `127.0.0.1:${postgres}`, ...logins],
  ].map(([argv0, ...words]) => start([join(folder, 'teranode.run'), ...words], { argv0, cwd: folder, env: environment() }));
  t.after(async () => {
    for (const { child, ended } of servers) {
      child.kill();
      await ended;
    }
    rmSync(folder, { recursive: true });
  });
  for (const [index, port] of [kafka, aerospike, postgres].entries()) await waitForServer(servers[index], () => isOpen(port));
  return {
    settings: {
      'KAFKA_SCHEMA.dev': 'kafka',
      KAFKA_HOSTS: `127.0.0.1:${kafka}`,
      'utxostore.dev': `aerospike://127.0.0.1:${aerospike}/utxo-store?set=utxo`,
    },
    database: (number) => `postgres://miner${number}:secret@127.0.0.1:${postgres}/teranode${number}`,
  };
}
