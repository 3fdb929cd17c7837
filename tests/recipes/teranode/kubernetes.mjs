// A project whose kubeconfig leads to a cluster with Teranode's operator (cluster.mjs).
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { cache, top } from '../../support/paths.mjs';
import { start } from '../../support/processes.mjs';
import { Random, seed } from '../../support/random.mjs';
import { waitForServer } from '../../support/wait.mjs';
import { Machine } from './machine.mjs';

const shared = {
  ...{ apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', provisioner: 'example.com/nfs' },
  metadata: { name: 'shared', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
};

const realOperator = process.argv.includes('--real-operator') ? process.env.RUNBOOK_TERANODE_OPERATOR : undefined;
const chart = realOperator ? process.env.RUNBOOK_TERANODE_CHART : join(top, 'tests/fakes/teranode/operator');

export class Kubernetes extends Machine {
  /// Has the real tools, and no cluster.
  constructor(t) {
    super(t);
    this.environment.PATH = `${this.folder}:${top}tests/fakes/teranode/bin:${cache}/bin:${process.env.PATH}`;
    this.environment.CHECKPOINT_DISABLE = '1';
  }

  /// `namespaces` are those of the miners that are played. Ends with the test `t`.
  static async begin(t, ...namespaces) {
    const its = new Kubernetes(t);
    const folder = join(its.folder, 'cluster');
    const words = ['--pdeathsig', 'TERM', process.execPath, join(top, 'tests/fakes/teranode/cluster.mjs'), folder, ...namespaces];
    const env = { ...its.environment, TERANODE_OPERATOR_PROGRAM: realOperator };
    const server = start(['setpriv', ...words], { env, stdio: 'ignore' });
    t.after(() => server.child.kill() && server.ended);
    await waitForServer(server, () => existsSync(join(folder, 'ready')), { seconds: 600 });
    its.environment.KUBECONFIG = readFileSync(join(folder, 'ready'), 'utf8').trim().replace('KUBECONFIG=', '');
    cpSync(chart, join(its.folder, 'operator'), { recursive: true });
    its.kubectl(['apply', '--filename=-'], JSON.stringify(shared));
    return its;
  }

  /// Returns what a program says. Throws its error.
  does(program, words, input) {
    const options = { cwd: this.folder, env: this.environment, input, encoding: 'utf8', maxBuffer: 1 << 26 };
    const { status, stdout, stderr } = spawnSync(program, words, options);
    if (status !== 0) throw new Error(stderr);
    return stdout;
  }

  kubectl(words, input) {
    return this.does('kubectl', words, input);
  }

  list(kind, namespace) {
    return JSON.parse(this.kubectl(['get', kind, `--namespace=${namespace}`, '--output=json'])).items;
  }

  /// Runs a recipe to its end: { code, out }. Up to `kills` times it is killed on the way, at instants that follow from a
  /// seed: when it has said 4 to `most` lines.
  async run(t, name, words = [], kills = 0, most = 15) {
    const random = new Random(seed, name);
    for (let killed = 0; ; killed++) {
      const lines = killed < kills ? 4 + random.below(most - 3) : Infinity;
      const its = this.start(['runbook', 'run', '--continue', '--no-input', `${top}recipes/teranode/${name}.lua`, ...words]);
      for (const stream of [its.child.stdout, its.child.stderr])
        stream.on('data', () => its.output.split('\n').length > lines && its.child.kill('SIGKILL'));
      const { code } = await its.ended;
      if (code === null && !/ end +ok/.test(its.output)) continue;
      if (kills > 0) t.diagnostic(`killed ${killed} times; RUNBOOK_SEED=${seed} repeats the instants`);
      // Killed after its end, it may not have said what came out.
      return { code: code ?? 0, out: code === null ? this.does('runbook', ['show', '@last']) : its.output };
    }
  }
}
