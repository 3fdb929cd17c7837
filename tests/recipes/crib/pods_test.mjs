// The recipes that deploy pods, with the README's pipeline and a real API server.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';

import { top } from '../../support/paths.mjs';
import { startKubernetes } from './kubernetes.mjs';
import { parameters, Project } from './project.mjs';

const CLUSTER = { context: 'admin', devspace_folder: 'crib' };

async function run(project, recipe, values) {
  const args = ['run', join(top, `recipes/crib/${recipe}.lua`), ...parameters(values)];
  const { stdout, stderr } = await project.run(0, ...args);
  return stdout + stderr;
}

test('deployments', async (t) => {
  const { env, kubectl } = await startKubernetes(t);

  await t.test('the API keys in the URLs reach the nodes, but no journal or log', () => Project.with({ env }, async (project) => {
    const urls = { ws_url: 'ws://127.0.0.1:1/ws/apikey-1111222233334444', rpc_url: 'http://127.0.0.1:1/apikey-5555666677778888' };
    const mock = (name) => join(top, `tests/support/contracts/artifacts/${name}.bin`);
    const files = { ocr3_bytecode_file: mock('OCR3Capability'), forwarder_bytecode_file: mock('KeystoneForwarder') };
    await run(project, '01_deploy_contracts', { node_list: 'nodes.txt', ...files });
    let output = await run(project, 'deploy', { ...CLUSTER, ...urls, image_tag: 'v7' });
    output += await run(project, '03_gen_crib', { ...CLUSTER, node_list: 'nodes.txt', outpath: 'crib', redeploy: true });
    for (const name of ['app-node2-cm', 'crib-deployment']) {
      const data = kubectl('--namespace=crib-test', 'get', 'configmap', name, '--output=jsonpath={.data}');
      assert.ok(data.includes(urls.ws_url) && data.includes(urls.rpc_url), data);
    }
    output += await run(project, 'deploy', { ...CLUSTER, image_tag: 'v7' });
    assert.doesNotMatch(output, /apikey-/);
    const search = spawnSync('grep', ['-rl', 'apikey-', '.runbook'], { cwd: project.cwd, encoding: 'utf8' });
    assert.deepEqual([search.status, search.stdout], [1, '']);
  }));

  await t.test('several DONs replace the default nodes', () => Project.with({ env, nodes: 0 }, async (project) => {
    await run(project, 'preprovision', {});
    await run(project, 'deploy', { ...CLUSTER, namespace: 'crib-dons', image_tag: 'v7', overrides: 'artefacts/crib-preprovision.yaml' });
    const images = kubectl('--namespace=crib-dons', 'get', 'deployments', '--selector=app=app', '--output=jsonpath={..image}');
    assert.deepEqual(images.split(' '), Array(10).fill('example.test/chainlink:v7'));
  }));
});
