// Runs a real Chainlink node for each Deployment of a namespace, in place of the controllers, the kubelet and the ingress.
// Each node has its own loopback address. Requires the namespaces of real_nodes.sh.
import { execFile } from 'node:child_process';
import { appendFileSync, closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { createServer } from 'node:https';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

import { start } from '../../support/processes.mjs';
import { waitUntil } from '../../support/wait.mjs';

const { RUNBOOK_CHAINLINK, CRIB_NETWORK } = process.env;
const addresses = new Map();

const configuration = (address, rpc) => `RootDir = '.'
InsecureFastScrypt = true
Log = { Level = 'warn', JSONConsole = true, File = { MaxSize = '0b' } }
Feature = { LogPoller = true }
Database = { Lock = { Enabled = false } }
OCR2 = { Enabled = true, ContractPollInterval = '5s', ContractConfirmations = 1 }
P2P = { V2 = { Enabled = true, ListenAddresses = ['${address}:6690'], DeltaDial = '2s', DeltaReconcile = '5s' } }
[WebServer]
ListenIP = '${address}'
HTTPWriteTimeout = '1m'
SecureCookies = false
TLS = { HTTPSPort = 0 }
RateLimit = { Authenticated = 2000, Unauthenticated = 1000 }
[[EVM]]
ChainID = '11155111'
LogPollInterval = '4s'
FinalityTagEnabled = false
FinalityDepth = 2
[[EVM.Nodes]]
Name = 'primary'
${rpc}
`;

class Node {
  starts = 0;

  constructor(name, namespace, directory, database) {
    if (!addresses.has(name)) addresses.set(name, `127.0.1.${addresses.size + 1}`);
    Object.assign(this, { address: addresses.get(name), directory, database });
    appendFileSync(join(CRIB_NETWORK, 'hosts'), `${this.address} ${name} ${name.replace('app', namespace)}.example.test\n`);
    mkdirSync(directory);
    const tls = { key: readFileSync(join(CRIB_NETWORK, 'key.pem')), cert: readFileSync(join(CRIB_NETWORK, 'certificate.pem')) };
    this.ingress = createServer(tls, (incoming, outgoing) => {
      const options = { method: incoming.method, headers: incoming.headers, agent: false };
      const forwarded = request(`http://${this.address}:6688${incoming.url}`, options, (response) =>
        response.pipe(outgoing.writeHead(response.statusCode, response.headers)));
      incoming.pipe(forwarded).on('error', () => outgoing.destroy());
    }).listen(443, this.address);
  }

  /// `data` is the content of the node's ConfigMap.
  async restart(data = this.data) {
    await this.stop();
    this.data = data;
    const databaseUrl = this.database.url('postgres:password-of-the-database');
    const files = {
      api: data.apicredentials,
      'config.toml': configuration(this.address, data.rpc),
      'overrides.toml': data.overrides.replace('0.0.0.0', this.address),
      'secrets.toml': `Database = { URL = '${databaseUrl}?sslmode=disable' }\nPassword = { Keystore = 'password-of-the-keystore' }`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.directory, name), text);
    const log = openSync(join(this.directory, 'log'), 'a');
    const args = ['-c', 'config.toml', '-c', 'overrides.toml', '-s', 'secrets.toml', 'node', 'start', '-a', 'api'];
    const env = { PATH: dirname(RUNBOOK_CHAINLINK), HOME: this.directory, TMPDIR: this.directory };
    this.process = start([RUNBOOK_CHAINLINK, ...args], { cwd: this.directory, env, detached: true, stdio: ['ignore', log, log] });
    closeSync(log);
    this.starts++;
    const responds = () => fetch(`http://${this.address}:6688/health`);
    const describe = () => readFileSync(join(this.directory, 'log'), 'utf8').slice(-2000);
    await waitUntil(responds, { process: this.process, seconds: 1800, every: 1, retryOn: Error, describe });
  }

  async stop() {
    if (!this.process || this.process.hasEnded) return;
    process.kill(-this.process.child.pid, 'SIGKILL'); // the group includes the OCR3 plugin
    await this.process.ended;
  }
}

/// Calls `work` with a Map of the nodes by Service name.
export async function withRealNodes({ project, postgres }, work) {
  const namespace = project.env.DEVSPACE_NAMESPACE;
  // Asynchronous, because this process also serves the ingress.
  const kubectl = (...args) => promisify(execFile)('kubectl', ['--namespace', namespace, ...args], project.options);
  const get = async (object) => JSON.parse((await kubectl('get', object, '--output=json')).stdout);
  const nodes = new Map();
  let isDone = false;

  async function rollOut({ metadata: { name: deployment, labels, generation }, status }) {
    if (labels.app !== 'app' || status.observedGeneration === generation) return;
    const name = `app-${labels.instance}`;
    if (!nodes.has(name)) {
      nodes.set(name, new Node(name, namespace, join(project.cwd, name), await postgres.database(name)));
    }
    await nodes.get(name).restart((await get(`configmap/${name}-cm`)).data);
    const ready = { observedGeneration: generation, replicas: 1, updatedReplicas: 1, readyReplicas: 1, availableReplicas: 1 };
    await kubectl('patch', `deployment/${deployment}`, '--subresource=status', '--patch', JSON.stringify({ status: ready }));
  }

  async function control() {
    for (; !isDone; await sleep(3000)) await Promise.all((await get('deployments')).items.map(rollOut));
  }

  try {
    await Promise.all([control(), work(nodes).finally(() => (isDone = true))]);
  } finally {
    for (const node of nodes.values()) {
      node.ingress.close();
      await node.stop();
    }
  }
}
