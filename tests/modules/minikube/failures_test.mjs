// How the minikube module handles failures that were recorded from minikube 1.38.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../../support/project.mjs';

/** A project with the fake minikube and a running cluster. `call` runs Lua code in a step. */
async function startCluster(t) {
  const project = new Project(t);
  copyFileSync(join(top, 'tests/fakes/minikube/minikube'), project.path('fake'));
  project.install('minikube', `exec ${project.path('fake')} "$@"`);
  const call = (lua) => {
    project.write('r.lua', `local minikube = require 'minikube'\nstep('call', function() ${lua} end)`);
    return project.runbook('run', '--fresh', 'r.lua');
  };
  assert.equal((await call('minikube.start { cpus = 2 }')).code, 0);
  return { project, call };
}

test('sizes apply to a new cluster, and not to a stopped one', async (t) => {
  const { project, call } = await startCluster(t);
  project.write('cpus', '2');
  const stopped = await call(`minikube.run { 'stop' } minikube.start { cpus = 4 }`);
  assert.equal(stopped.code, 0, stopped.output);
  const created = await call(`minikube.start { cpus = 4, profile = 'new' }`);
  assert.match(created.output, /minikube start: Requested cpu count 4/);
});

test('an image that was not found is an error, although minikube exits with 0', async (t) => {
  const { project, call } = await startCluster(t);
  project.write('local_images', '');
  for (const image of ['web:1', 'web@sha256:ab']) {
    const { code, output } = await call(`minikube.images { '${image}' }`);
    assert.equal(code, 1, output);
    assert.ok(output.includes(`docker pull ${image}`), output);
  }
});

test('the cause of a failed start is found above a long message', async (t) => {
  const { project, call } = await startCluster(t);
  project.write('fails/start', '80 GUEST_START kubeadm failed');
  project.write('after_error', 'output of kubeadm\n'.repeat(40));
  assert.match((await call(`minikube.start { profile = 'new' }`)).output, /RB0612.*minikube start: kubeadm failed/);
});

test('a failed mount reports its cause', async (t) => {
  const { project, call } = await startCluster(t);
  project.write('no_9p', '');
  const mount = async (timeout) => (await call(`minikube.mount('.', { to = '/mnt', timeout = '${timeout}' })`)).output;
  let output = await mount('1s');
  if (!output.includes('9p')) output = await mount('1m'); // a busy machine had not started the command yet
  assert.match(output, /minikube mount: The host does not support filesystem 9p/);
});

test('a running cluster gets a new version and a rebuilt image', async (t) => {
  const { project, call } = await startCluster(t);
  const code = `minikube.start { kubernetes = 'v1.34.0' } minikube.images { 'web' }`;
  await call(code);
  project.install('minikube', `echo "$*" >>${project.path('commands')}; exec ${project.path('fake')} "$@"`);
  assert.equal((await call(code)).code, 0);
  assert.match(project.read('commands'), /start --kubernetes-version=v1.34.0.*image load web/s);
});
