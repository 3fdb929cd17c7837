// A project with a namespace in tests/real/kubelet/cluster.sh. Its Jobs work in the project's directory.
import assert from 'node:assert/strict';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { RecipeProject, pattern } from '../../support/recipe_project.mjs';

export const WORK = 'echo done >>ledger';
export const HELD_WORK = `${WORK}; until test -e release; do sleep 0.3; done`;
export const FAILS_UNTIL_FIXED = `test -e fixed || { echo no such table; exit 3; }; ${WORK}`;

export function container(script, fields) {
  return {
    name: 'main', image: 'localhost/runbook:1', imagePullPolicy: 'Never', command: ['sh', '-c', script],
    workingDir: '/project', volumeMounts: [{ name: 'project', mountPath: '/project' }], ...fields,
  };
}

export class JobProject extends RecipeProject {
  static async create(t) {
    const { KUBECONFIG, KUBECACHEDIR, RUNBOOK_TEST_CLUSTER } = process.env;
    assert.ok(RUNBOOK_TEST_CLUSTER, 'run this test with tests/real/kubelet/cluster.sh');
    const project = new JobProject(t, { KUBECONFIG, KUBECACHEDIR });
    await project.sh(`kubectl create namespace ${project.id}`);
    return project;
  }

  kubectl(args) {
    return this.sh(`kubectl -n ${this.id} ${args}`);
  }

  apply(object) {
    this.write('object.json', JSON.stringify(object));
    return this.kubectl('apply -f object.json');
  }

  /** Writes migrate.yaml, and returns its Job. */
  job(script, { metadata = { name: 'migrate' }, spec, pod } = {}) {
    const volumes = [{ name: 'project', hostPath: { path: this.root } }];
    const template = { spec: { restartPolicy: 'Never', terminationGracePeriodSeconds: 1, volumes, containers: [container(script)], ...pod } };
    const job = { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { template, ...spec } };
    this.write('migrate.yaml', JSON.stringify(job));
    return job;
  }

  /** Writes a recipe with the kubectl handle `k` and the helm handle `h`. */
  recipe(body) {
    const handle = (module) => `require('${module}').cluster { namespace = '${this.id}' }`;
    const helm = /\bh:/.test(body) ? `local h = ${handle('helm')}` : '';
    this.write('r.lua', `local k = ${handle('kubectl')} ${helm}\n${body}\n`);
  }

  step(body, options = '{}') {
    this.recipe(`step('migrate', ${options}, function() ${body} end)`);
  }

  usePattern(name) {
    this.write('r.lua', pattern(name).replace("namespace = 'shop'", `namespace = '${this.id}'`));
  }

  /** Starts the recipe, and kills runbook when the Job has begun its work. */
  async killDuringWork() {
    const session = this.start(runbook, 'run', 'r.lua');
    await waitUntil(() => this.exists('ledger'), { process: session });
    assert.ok(!session.hasEnded, session.output);
    session.child.kill('SIGKILL');
    await session.ended;
  }

  completeJob() {
    this.write('release', '');
    return this.kubectl('wait jobs --all --for=condition=Complete --timeout=3m');
  }

  assertWork(times) {
    assert.equal(this.lines('ledger').length, times, this.output);
  }
}
