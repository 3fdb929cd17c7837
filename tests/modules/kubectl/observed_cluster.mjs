// A real control plane, and projects whose kubectl processes and requests are recorded.
import { readFileSync } from 'node:fs';
import { createServer, request } from 'node:https';
import { join } from 'node:path';

import { Project, cache, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

const KUBECTL = join(cache, 'bin/kubectl');
const API_SERVER = 'https://127.0.0.1:16443';
const GOGC = '800';

/** Its pod is on the node `still`, so it has the status that the test gives it. */
export function deployment(name = 'web', spec = { nodeName: 'still' }) {
  const template = { metadata: { labels: { app: name } }, spec: { ...spec, containers: [{ name, image: 'web:1' }] } };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec: { selector: { matchLabels: { app: name } }, template } };
}

function isAlive(pid) {
  try {
    return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch (error) {
    if (error.code !== 'ENOENT' && error.code !== 'ESRCH') throw error;
    return false;
  }
}

class ObservedProject extends Project {
  /** The method and path of each request that came through the proxy. */
  requests = [];
  /** Each watch that the API server has answered: `{ status, body, drop(), stall() }`. */
  watches = [];
  /** Returns the path with which a watch is forwarded. */
  rewriteWatch = (path) => path;

  constructor(t, plane) {
    super(t, { GOGC, KUBECACHEDIR: plane.path('cache') });
    this.plane = plane;
  }

  /** The kubeconfig's user logs in through a credential plugin. */
  async connect({ user = 'admin', loginSeconds = 0 }) {
    const [key, cert] = ['key.pem', 'certificate.pem'].map((name) => this.plane.read(name));
    const proxy = createServer({ key, cert }, (incoming, response) => this.#forward(incoming, response, cert));
    await new Promise((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    this.defer(() => proxy.close().closeAllConnections());
    const [token] = this.plane.lines('tokens.csv').find((line) => line.includes(`,${user},`)).split(',');
    const apiVersion = 'client.authentication.k8s.io/v1';
    this.install('login', `sleep ${loginSeconds}\necho '${JSON.stringify({ apiVersion, kind: 'ExecCredential', status: { token } })}'`);
    this.install('kubectl', `echo "$$ $*" >>${this.path('processes')}\nexec ${KUBECTL} "$@"`);
    const cluster = { server: `https://127.0.0.1:${proxy.address().port}`, 'certificate-authority': this.plane.path('certificate.pem') };
    this.write('.kube/config', JSON.stringify({
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': 'test',
      clusters: [{ name: 'test', cluster }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: this.id } }],
      users: [{ name: 'test', user: { exec: { apiVersion, command: this.path('bin/login'), interactiveMode: 'Never' } } }],
    }), 0o600);
    await this.admin(`create namespace ${this.id}`);
  }

  #forward(incoming, response, ca) {
    const { method, url, headers } = incoming;
    const isWatch = url.includes('watch=true');
    this.requests.push(`${method} ${url.split('?')[0]}`);
    const forwarded = request(API_SERVER + (isWatch ? this.rewriteWatch(url) : url), { method, headers, ca }, (reply) => {
      response.writeHead(reply.statusCode, reply.headers).flushHeaders();
      reply.on('error', () => response.destroy()).pipe(response);
      if (!isWatch) return;
      const watch = { status: reply.statusCode, body: '', drop: () => response.destroy(), stall: () => reply.unpipe(response) };
      reply.on('data', (chunk) => { watch.body += chunk; });
      this.watches.push(watch);
    });
    response.on('close', () => response.writableFinished || forwarded.destroy());
    incoming.pipe(forwarded.on('error', () => response.destroy()));
  }

  /** Runs kubectl in the project's namespace, without being recorded. */
  admin(args) {
    return this.sh(`${KUBECTL} --kubeconfig ${this.plane.path('kubeconfig')} --namespace ${this.id} ${args}`);
  }

  async create(...items) {
    this.write('created.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await this.admin('create --filename created.json');
  }

  async setPodStatus(status) {
    const pods = await waitUntil(() => this.admin('get pods --output name'));
    for (const pod of pods.split('\n')) await this.admin(`patch ${pod} --subresource status --type merge --patch '${JSON.stringify({ status })}'`);
  }

  makeReady() {
    return this.setPodStatus({ phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] });
  }

  /** Starts a recipe with one step, in which `cluster` is the project's namespace. */
  startStep(body, { program = runbook, options = '' } = {}) {
    this.write('r.lua', `local cluster = require('kubectl').cluster { context = 'test', namespace = '${this.id}' }
      step('deploy', { ${options} }, function() ${body} end)`);
    return this.start(program, 'run', 'r.lua', '--verbose');
  }

  /** The command lines of all kubectl processes so far. */
  processes(pattern = /./) {
    return this.lines('processes').filter((line) => pattern.test(line));
  }

  survivors() {
    return this.processes().filter((line) => isAlive(line.split(' ')[0]));
  }
}

export class ObservedCluster {
  /** `env` is for control_plane.sh. */
  static async start(t, env = {}) {
    const cluster = new ObservedCluster();
    cluster.plane = new Project(t, { GOGC, ...env });
    await cluster.plane.serveReal('control_plane.sh');
    return cluster;
  }

  async project(t, options = {}) {
    const project = new ObservedProject(t, this.plane);
    await project.connect(options);
    return project;
  }

  /** Kills the API server, awaits `meanwhile()`, and starts the server again. */
  async restartApiServer(meanwhile) {
    const pid = Number(this.plane.read('kube-apiserver.pid'));
    const argv = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').slice(0, -1);
    process.kill(pid, 'SIGKILL');
    await waitUntil(() => !isAlive(pid));
    await meanwhile();
    const probe = () => this.plane.start(KUBECTL, '--kubeconfig', 'kubeconfig', 'get', '--raw', '/readyz').ended;
    await this.plane.serve(argv, async () => (await probe()).code === 0);
  }
}
