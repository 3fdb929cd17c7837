// A real Kubernetes API server without controllers or nodes. Its jobs stay pending until a test executes their command,
// so the test decides when, how often and in which order they start.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { join } from 'node:path';

import { environment } from '../../support/processes.mjs';
import { cache, Project, runbook, top } from '../../support/project.mjs';
import { STATE_KEY, startPostgres } from '../../support/postgres.mjs';

export const TOKEN = 'only-the-cluster-knows-this';
const KUBECTL = join(cache, 'bin/kubectl');

/** Awaits a command, checks its exit code and output, and returns its result. */
export async function expectExit(command, code, ...patterns) {
  const result = await (command.ended ?? command);
  assert.equal(result.code, code, result.output);
  for (const pattern of patterns) assert.match(result.output, pattern);
  return result;
}

class Team {
  secrets = { 'state-key': STATE_KEY, token: TOKEN };
  /** The runbook in the jobs' image. */
  program = runbook;

  constructor(t, cluster, namespace) {
    Object.assign(this, { t, cluster, namespace, node: new Project(t) });
    this.kubectl('create', 'namespace', namespace);
  }

  kubectl(...args) {
    const options = ['--kubeconfig', this.cluster.kubeconfig, '--cache-dir', this.cluster.cache, '-n', this.namespace];
    return execFileSync(KUBECTL, [...options, ...args], { env: environment({ HOME: this.node.root }), encoding: 'utf8' });
  }

  /** Returns the names of the objects that exist and are not being deleted. */
  names(kind) {
    const { items } = JSON.parse(this.kubectl('get', kind, '-o', 'json'));
    return items.filter((item) => !item.metadata.deletionTimestamp).map((item) => item.metadata.name);
  }

  /** Returns a Git checkout with the recipe r.lua, in which `effect(name, script)` is a step that `effects()` lists. */
  async checkout(recipe, { role = 'alice', settings = {}, profiles = {}, files = {}, env = {} } = {}) {
    const project = this.cluster.db.checkout(this.t, role, {
      RUNBOOK_PROJECT: this.namespace, KUBECONFIG: this.cluster.kubeconfig, KUBECACHEDIR: this.cluster.cache, ...env,
    });
    const prod = {
      kubernetes: { context: 'admin', namespace: this.namespace }, image: 'runbook', state: this.cluster.db.url('carol'),
      secrets: { RUNBOOK_STATE_KEY: 'runbook/state-key', TOKEN: 'runbook/token' }, ...settings,
    };
    project.write('runbook.yaml', JSON.stringify({ version: 1, profiles, clusters: { prod } }));
    project.write('lib/effect.lua', `return function(name, script, options)
      return step(name, options or {}, function()
        require('process').run { 'sh', '-c', 'echo "$0" >>${this.node.path('effects')}; ' .. (script or ':'), name }
      end)
    end`);
    project.write('r.lua', `local effect, fs = require 'effect', require 'fs'\n${recipe}\n`);
    for (const [name, text] of Object.entries(files)) project.write(name, text);
    await project.sh('git init -q && git add .');
    project.install('kubectl', `exec ${KUBECTL} "$@"`);
    project.submit = async (...args) => {
      return (await expectExit(project.runbook('run', 'r.lua', '--on', 'prod', '--detach', ...args), 0)).stdout.trim();
    };
    project.status = async (run) => JSON.parse((await project.runbook('status', run, '-o', 'json')).stdout);
    return project;
  }

  effects() {
    return this.node.lines('effects');
  }

  /** Returns a function that starts an attempt of the job, also after the job has been deleted. */
  job(run, number) {
    const job = JSON.parse(this.kubectl('get', 'job', `runbook-${run}-${number}`, '-o', 'json'));
    return () => this.startPod(job.spec.template.spec, job.metadata.name);
  }

  /** Executes a pod's command under a host name of its own. */
  startPod(pod, jobName) {
    const [container] = pod.containers;
    const host = `pod-${randomInt(1e9)}`;
    const claim = pod.volumes.find((volume) => volume.persistentVolumeClaim)?.persistentVolumeClaim.claimName;
    const env = container.env.map(({ name, value, valueFrom }) => [name, value ?? this.secrets[valueFrom.secretKeyRef?.key]]);
    this.node.env = {
      ...Object.fromEntries(env), PATH: '/usr/bin:/bin', HOME: this.node.root,
      RUNBOOK_JOB: jobName, RUNBOOK_WORKSPACE: this.node.path(claim ?? host),
    };
    const started = this.node.start('unshare', '--uts', 'sh', '-c', 'hostname "$0" && exec "$@"', host, this.program, ...container.args);
    this.node.defer(() => started.child.kill() && started.ended);
    return started;
  }
}

/** Returns `{ db, team(t) }`. Each team has a namespace and a project of its own. */
export async function startManualCluster(t) {
  const plane = new Project(t, { CONTROL_PLANE: 'api' });
  const script = ['sh', join(top, 'tests/real/control_plane.sh'), plane.root, String(randomInt(30000, 32000))];
  const [db] = await Promise.all([startPostgres(t), plane.serve(script, () => plane.exists('ready'))]);
  const cluster = { db, kubeconfig: plane.path('kubeconfig'), cache: plane.path('discovery') };
  let teams = 0;
  return { db, team: (test) => new Team(test, cluster, `team-${++teams}`) };
}
