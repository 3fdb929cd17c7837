// Runs of the released version resume after their namespace has changed, on a real API server.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { cache, Project } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Installation } from '../upgrade.mjs';
import { startKubernetes } from './kubernetes.mjs';

const EXPIRY = '2130-01-31T120000Z';
const CLUSTER = '-p context=admin -p namespace=crib-a -p devspace_folder=.';
const DEPLOY = `run crib/deploy ${CLUSTER} -p image_tag=v7`;

test('a changed namespace', async (t) => {
  const { env, kubectl } = await startKubernetes(t);
  const installation = new Installation(t);
  const [project, colleague] = [new Project(t, env), new Project(t, env)];
  const run = (user, command) => user.sh(`${installation.program} ${command} 2>&1`);
  const get = (object) => kubectl('--namespace=crib-a', 'get', object, '--output=json');
  project.install('kubectl', `if [ -e trap ] && echo "$*" | grep -q "$(cat trap)"; then rm trap; exec sleep 600; fi
    exec ${cache}/bin/kubectl "$@"`);

  /// Kills the released version at the kubectl command that matches `trap`, and upgrades the installation.
  async function killReleased(command, trap) {
    installation.installReleased(project.root);
    project.write('trap', trap);
    const started = project.start('sh', '-c', `exec ${installation.program} ${command}`);
    await waitUntil(() => !project.exists('trap'), { process: started, seconds: 600 });
    await (started.child.kill('SIGKILL') && started.ended);
    installation.installCurrent();
  }
  function deployAsColleague(name, flags = '') {
    colleague.write('values.yaml', `helm: { values: { chainlink: { nodes: { node2: { overridesToml: ${name}-toml } } } } }`);
    return run(colleague, `${DEPLOY} -p overrides=values.yaml -p rpc_url=http://127.0.0.1:1/${name}-apikey-1111222233334444 ${flags}`);
  }
  await deployAsColleague('old');

  await t.test('a finished pipeline is not repeated', async () => {
    await killReleased(DEPLOY, 'annotate');
    await run(project, 'resume');
    const events = (await run(project, 'show @last --output json')).split('\n').map((line) => JSON.parse(line));
    assert.equal(events.filter(({ type, primitive }) => type === 'call.begun' && primitive === 'devspace.deploy').length, 1);
  });

  await t.test("an interrupted pipeline resumes with a colleague's expiry, overrides and secret URL", async () => {
    await killReleased(DEPLOY, '^label namespace');
    await deployAsColleague('new', '-p at=2130-01-31T12:00:00Z');
    assert.doesNotMatch(await run(project, 'resume'), /apikey-/);
    assert.equal(JSON.parse(get('namespace/crib-a')).metadata.labels['cleanup.kyverno.io/ttl'], EXPIRY);
    for (const name of ['app-node2-cm', 'crib-deployment']) {
      for (const value of [/new-toml/, /new-apikey/]) assert.match(get(`configmap/${name}`), value);
    }
  });

  await t.test('an interrupted purge keeps its approval, and succeeds once the namespace is gone', async () => {
    const purge = `run crib/purge ${CLUSTER} -p new_namespace=crib-b -p rpc_url=http://127.0.0.1:1 --approve 'remove the cluster'`;
    await killReleased(purge, '^delete namespace');
    kubectl('delete', 'namespace', 'crib-a');
    assert.match(await run(project, 'resume'), /nothing to purge/);
    assert.equal(JSON.parse(get('namespace/crib-b')).status.phase, 'Active');
  });
});
