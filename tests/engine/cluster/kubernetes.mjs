// Namespaces and projects for the tests that run in tests/real/kubelet/cluster.sh.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { environment } from '../../support/processes.mjs';
import { top } from '../../support/project.mjs';
import { STATE_KEY, startPostgres } from '../../support/postgres.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { PAYER_KEY, PAYMENTS } from './payments.mjs';
import { printedPolicy } from './policy.mjs';
import { runIn } from './run_id.mjs';

export const HOST = '10.99.0.1';
export const IMAGE = 'localhost/runbook:1';
export const CLUSTER = process.env.RUNBOOK_TEST_CLUSTER;
assert.ok(CLUSTER, 'run this file with: sh tests/real/kubelet/cluster.sh node FILE');

/** The options of a wait for the cluster. */
export const CLUSTER_WAIT = { seconds: 300, every: 4 };

const { KUBECONFIG, KUBECACHEDIR } = process.env;
const SHORT_LEASE = { RUNBOOK_LEASE_DURATION: '10s', RUNBOOK_LEASE_OUTAGE: '15s', RUNBOOK_LEASE_GRACE: '2s' };

const ENTRY = { kubernetes: { context: 'prod', namespace: 'ops', service_account: 'runbook' } };
const ROLES = `${printedPolicy(ENTRY, 'operators')}---\n${printedPolicy(ENTRY, 'jobs')}`;

/** Returns the YAML block of docs/running-on-kubernetes.md that contains `text`. */
export function fromManual(text) {
  const page = fs.readFileSync(join(top, 'docs/running-on-kubernetes.md'), 'utf8');
  return [...page.matchAll(/```yaml\n([^]*?)```/g)].find((block) => block[1].includes(text))[1];
}

/** Runs kubectl as the administrator, and returns its output. */
export async function kubectl(args, input) {
  const running = promisify(execFile)('kubectl', args, { env: environment({ HOME: CLUSTER, KUBECONFIG, KUBECACHEDIR }), maxBuffer: 1 << 28 });
  running.child.stdin.end(input);
  return (await running).stdout;
}

/** Only the role `jobs`, which a test may add, needs a password. */
export function startDatabase(t) {
  const hba = ['host all jobs all scram-sha-256', 'host all all 10.88.0.0/16 trust'];
  return startPostgres(t, { listen: HOST, roles: ['alice', 'bob', 'pod'], hba });
}

/** A `restricted` namespace with the printed roles, and a project whose user has only the operator's role. */
export class Site {
  static async create(t, database, settings = {}, namespace = `test-${randomBytes(4).toString('hex')}`) {
    const site = Object.assign(new Site(), { database, namespace });
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    const stringData = { 'state-key': STATE_KEY, 'payer-key': PAYER_KEY };
    await site.create(
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } },
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'runbook' }, stringData },
    );
    await kubectl(['create', '-f', '-'], ROLES.replaceAll('"ops"', namespace));
    await site.kubectl('create', 'rolebinding', 'runbook-operator', '--role=runbook-operator', '--group=operators');
    t.after(() => site.kubectl('delete', 'cronjobs,jobs', '--all', '--wait=false'));
    site.project = await site.checkout(t, 'alice', 'operators');
    site.configure(settings);
    return site;
  }

  /** Returns a checkout of the project for a user who is in one Kubernetes group. */
  async checkout(t, user, group) {
    const project = this.database.checkout(t, user, { RUNBOOK_PROJECT: this.namespace, KUBECACHEDIR });
    const administrator = fs.readFileSync(join(CLUSTER, 'kubeconfig'), 'utf8');
    project.write('.kube/config', administrator.replace('{token:', `{as: ${user}, as-groups: [${group}], token:`));
    project.write('payments.lua', PAYMENTS);
    project.write('runbook.yaml', this.project?.read('runbook.yaml') ?? '');
    await project.sh('git init -q && git add payments.lua runbook.yaml');
    return project;
  }

  /** Writes the cluster `prod` to runbook.yaml, with these changes to the defaults. */
  configure({ kubernetes, env, ...settings } = {}) {
    this.settings = {
      kubernetes: { context: 'prod', namespace: this.namespace, ...kubernetes },
      image: IMAGE,
      state: this.database.url('pod'),
      env: { ...SHORT_LEASE, ...env },
      secrets: { RUNBOOK_STATE_KEY: 'runbook/state-key', PAYER_KEY: 'runbook/payer-key' },
      ...settings,
    };
    this.project.write('runbook.yaml', `version: 1\nclusters:\n  prod: ${JSON.stringify(this.settings)}\n`);
  }

  async addFile(name, content) {
    this.project.write(name, content);
    await this.project.sh(`git add ${name}`);
  }

  kubectl(...args) {
    return kubectl(['-n', this.namespace, ...args]);
  }

  create(...items) {
    return kubectl(['-n', this.namespace, 'create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }

  async list(kinds, ...args) {
    return JSON.parse(await this.kubectl('get', kinds, '-o', 'json', ...args)).items;
  }

  /** Runs runbook, checks its exit code, and returns its output. */
  async expect(code, ...args) {
    const result = await this.project.runbook(...args);
    assert.equal(result.code, code, `runbook ${args.join(' ')} exited with ${result.code}:\n${result.output}`);
    return result.output;
  }

  /** Submits a run without following it, and returns its ID. */
  async submit(...args) {
    return runIn(await this.expect(0, 'run', ...args, '--on', 'prod', '--detach'));
  }

  /** Waits until `runbook status` prints a match, regardless of line breaks. */
  async statusShows(run, pattern) {
    let output;
    await waitUntil(async () => {
      ({ output } = await this.project.runbook('status', run));
      return pattern.test(output.replace(/\s+/g, ' '));
    }, { ...CLUSTER_WAIT, describe: () => `${pattern} is not in:\n${output}` });
  }

  async reaches(run, state) {
    let stdout;
    await waitUntil(async () => {
      ({ stdout } = await this.project.runbook('status', run, '--output', 'json'));
      return JSON.parse(stdout).state === state;
    }, { ...CLUSTER_WAIT, describe: () => `${run} is not ${state}: ${stdout}` });
  }

  /** Waits until exactly one pod is running and it is not `previous`, and returns it. */
  runningPod(previous) {
    return waitUntil(async () => {
      const pods = await this.list('pods', '--field-selector=status.phase=Running');
      return pods.length === 1 && pods[0].metadata.name !== previous?.metadata.name && pods[0];
    }, { ...CLUSTER_WAIT, describe: () => this.kubectl('get', 'pods') });
  }

  /** Waits until all jobs have finished, and returns them. */
  finishedJobs() {
    const hasFinished = ({ status }) => status.conditions?.some(({ type }) => ['Complete', 'Failed'].includes(type));
    return waitUntil(async () => {
      const jobs = await this.list('jobs');
      return jobs.every(hasFinished) && jobs;
    }, { ...CLUSTER_WAIT, describe: () => this.kubectl('get', 'jobs') });
  }

  async hasNo(kinds) {
    const names = () => this.kubectl('get', kinds, '-o', 'name');
    await waitUntil(async () => (await names()) === '', { ...CLUSTER_WAIT, describe: names });
  }

  evict({ metadata: { name } }) {
    const eviction = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
    return kubectl(['create', '--raw', `/api/v1/namespaces/${this.namespace}/pods/${name}/eviction`, '-f', '-'], eviction);
  }
}

/** Sends SIGKILL to the 'init' process of a pod, which ends the container, or to its 'engine'. Returns false if that has ended. */
export function kill(pod, target) {
  const container = pod.status.containerStatuses[0].containerID.replace('containerd://', '');
  const pidsIn = (file) => fs.readFileSync(file, 'utf8').match(/\d+/g) ?? [];
  const isInit = (pid) => /^NSpid:.*\s1$/m.test(fs.readFileSync(`/proc/${pid}/status`, 'utf8'));
  try {
    let pid = pidsIn(`/sys/fs/cgroup/pids/k8s.io/${container}/cgroup.procs`).find(isInit);
    if (pid && target === 'engine') [pid] = pidsIn(`/proc/${pid}/task/${pid}/children`);
    return pid !== undefined && process.kill(Number(pid), 'SIGKILL');
  } catch (error) {
    if (['ENOENT', 'ENODEV', 'ESRCH'].includes(error.code)) return false;
    throw error;
  }
}

export function signalKubelet(node, signal) {
  process.kill(Number(fs.readFileSync(join(CLUSTER, node, 'kubelet.pid'), 'utf8')), signal);
}
