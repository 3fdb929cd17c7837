// Dry runs of the minikube module, with a mock of minikube.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { plan } from '../ssh/planning.mjs';

test('start only asks for the status, and predicts the context', async (t) => {
  const project = new Project(t);
  project.install('minikube', `echo "$2" >>${project.path('asked')}; cat ${project.path('status')}`);
  const running = { Host: 'Running', Kubelet: 'Running', APIServer: 'Running', Kubeconfig: 'Configured' };
  for (const [status, options, verdict] of [
    [{ ...running, Host: 'Stopped' }, '', 'change'],
    [running, '', 'unchanged'],
    [running, `addons = { 'ingress' }`, 'unknown'],
  ]) {
    project.write('status', JSON.stringify(status));
    project.write('r.lua', `local minikube = require 'minikube'
      step('start', function() assert(minikube.start { profile = 'shop', ${options} }.context == 'shop') end)`);
    const planned = await plan(project, 'r.lua');
    assert.deepEqual([planned.verdicts, planned.complete], [[verdict], true], planned.output);
  }
  assert.deepEqual(project.lines('asked'), ['status', 'status', 'status']);
});
