// Ctrl-C during a real terraform apply. Run it in a network namespace with only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, cache, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

test('a resume says that an interrupted apply may have changed something, and completes it', async (t) => {
  const project = new Project(t, { PATH: `${cache}/bin:${process.env.PATH}`, CHECKPOINT_DISABLE: '1' });
  project.write('main.tf', `resource "terraform_data" "first" {
  provisioner "local-exec" { command = "echo first >>ledger" }
}
resource "terraform_data" "second" {
  depends_on = [terraform_data.first]
  provisioner "local-exec" { command = "touch held; until [ -e released ]; do sleep 0.1; done; echo second >>ledger" }
}
`);
  project.write('r.lua', `local infra = require('terraform').workspace { create = true }
step('apply', function() infra:apply { may_lose = { 'terraform_data.second' } } end)`);
  const session = project.start(runbook, 'run', 'r.lua');
  await waitUntil(() => project.exists('held'), { process: session });
  session.child.kill('SIGINT');
  await waitUntil(() => /stopping/.test(session.output) || session.hasEnded);
  session.child.kill('SIGINT');
  await session.ended;
  project.write('released', '');
  const resumed = await project.exits(0, 'resume');
  assert.match(resumed, /may have applied a part of the plan/);
  assert.doesNotMatch(resumed, /did not take effect/);
  assert.deepEqual(project.lines('ledger'), ['first', 'second']);
});
