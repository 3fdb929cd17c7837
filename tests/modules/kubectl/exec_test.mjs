// kubectl.exec and kubectl.cp with a real container: sh tests/real/kubelet/cluster.sh node THIS_FILE
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, runbook, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { assertCopied, writeRecipe } from '../../conformance/streams.mjs';

test('commands and files in a container', async (suite) => {
  const { KUBECONFIG, KUBECACHEDIR, RUNBOOK_TEST_CLUSTER } = process.env;
  assert.ok(RUNBOOK_TEST_CLUSTER, 'run this test with tests/real/kubelet/cluster.sh');
  const env = { KUBECONFIG, KUBECACHEDIR };
  const admin = new Project(suite, env);
  const kubectl = (args) => admin.sh(`kubectl --namespace=web ${args}`);
  await kubectl('create namespace web');
  await kubectl('create deployment web --image=localhost/runbook:1');
  await kubectl('rollout status deployment/web --timeout=3m');
  const pod = await kubectl('get pods --output=name');

  /** Returns a project whose recipe has one step, with the kubectl handle `k`. The step's result is the output `result`. */
  function projectWith(t, body) {
    const project = new Project(t, env);
    writeRecipe(project, `local k = kubectl.cluster { namespace = 'web' }
      output { result = step('s', function() ${body} end) }`);
    return project;
  }

  await suite.test('exec passes stdin, and returns both streams and the exit code', async (t) => {
    const project = projectWith(t, `return k:exec { 'sh', '-c', 'cat; echo err >&2; exit 3',
      object = '${pod}', stdin = 'in', check = false }`);
    await project.exits(0, 'run', 'r.lua');
    const status = await project.runbook('status', '@last', '--output', 'json');
    const { code, stdout, stderr } = JSON.parse(status.stdout).outputs.result;
    assert.deepEqual({ code, stdout, stderr }, { code: 3, stdout: 'in', stderr: 'err\n' });
  });

  await suite.test('a failed command fails the run with its exit code', async (t) => {
    const project = projectWith(t, `k:exec { 'sh', '-c', 'exit 7', object = 'deployment/web' }`);
    assert.match(await project.exits(1, 'run', 'r.lua'), /exited with status 7/);
  });

  await suite.test('exec streams binary data', async (t) => {
    const project = projectWith(t, `k:exec { 'cat', object = 'deployment/web', stdin_file = 'in', stdout_file = 'out' }`);
    await project.exits(0, 'run', 'r.lua');
    assertCopied(project, 'out');
  });

  await suite.test('no shell interprets the arguments, or adds to the output', async (t) => {
    const project = projectWith(t, String.raw`local ran = k:exec { 'echo', '$HOME;', 'a\\nb', '', '*', object = '${pod}' }
      assert(ran.stdout == '$HOME; a\\nb  *\n' and ran.stderr == '', ran.stdout .. ran.stderr)
      assert(k:exec { 'sh', '-c', 'printf err >&2', object = '${pod}' }.stderr == 'err')
      assert(k:exec { 'exit', '0', object = '${pod}', check = false }.code == 127)`);
    assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
  });

  await suite.test('exec works in an image without a shell', async (t) => {
    await kubectl('run bare --image=localhost/pause:1');
    await kubectl('wait pod/bare --for=condition=Ready --timeout=3m');
    const project = projectWith(t, `k:exec { 'sleep', '0', object = 'pod/bare', stdout_file = 'out' }
      return k:exec { 'sleep', 'never', object = 'pod/bare', check = false }.code`);
    const output = await project.exits(0, 'run', 'r.lua');
    assert.match(output, /result: 1/);
    assert.doesNotMatch(output, /warning/);
  });

  await suite.test('cp copies a file in both directions', async (t) => {
    const project = projectWith(t, `k:cp { '${pod}', path = 'copy', upload = 'in' }
      k:cp { '${pod}', path = 'copy', download = 'out' }`);
    await project.exits(0, 'run', 'r.lua');
    assert.equal(await kubectl(`exec ${pod} -- sh -c 'sha256sum <copy'`), await project.sh('sha256sum <in'));
    assertCopied(project, 'out');
  });

  await suite.test('a download keeps the mode of an existing file, and a link to it', async (t) => {
    const project = projectWith(t, `k:cp { '${pod}', path = 'copy', download = 'link' }`);
    await project.sh(`install -m 600 /dev/null out; ln -s out link; kubectl -n web cp in ${pod.slice('pod/'.length)}:copy`);
    await project.exits(0, 'run', 'r.lua');
    assertCopied(project, 'out');
    assert.equal(await project.sh('stat -c %a out; readlink link'), '600\nout');
  });

  await suite.test('the example of cp runs', async (t) => {
    const project = new Project(t, { KUBECACHEDIR });
    project.write('web.yaml', 'replicas: 2');
    await project.sh(`install -D -m 600 ${KUBECONFIG} .kube/config; kubectl config rename-context prod admin
      cp ${join(top, 'modules/kubectl/examples/cp.lua')} .`);
    await project.exits(0, 'run', 'cp.lua');
    assert.equal(await kubectl(`exec ${pod} -- cat web.yaml`), 'replicas: 2');
  });

  await suite.test('cp reports a file that the container does not have', async (t) => {
    const project = projectWith(t, `k:cp { '${pod}', path = 'missing', download = 'out' }`);
    assert.match(await project.exits(1, 'run', 'r.lua'), /missing does not exist in the container/);
    assert.ok(!project.exists('out'));
  });

  // This is the last case, because it stops a node.
  await suite.test('a connection to the node that closes leaves the outcome unknown', async (t) => {
    const project = projectWith(t, `k:exec { 'sh', '-c', 'echo first; touch started; sleep 60; echo second', object = '${pod}', stdout_file = 'dump' }`);
    const session = project.start(runbook, 'run', 'r.lua');
    await waitUntil(async () => (await kubectl(`exec ${pod} -- ls`)).includes('started'), { process: session });
    const node = await kubectl(`get ${pod} --output=jsonpath={.spec.nodeName}`);
    process.kill(Number(readFileSync(join(RUNBOOK_TEST_CLUSTER, node, 'kubelet.pid'), 'utf8')), 'SIGKILL');
    const { code, output } = await session.ended;
    assert.notEqual(code, 0, output);
    assert.ok(!project.exists('dump'));
    assert.match(await project.exits(11, 'resume'), /cannot check whether the command/);
  });
});
