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

for (const [tainted, code] of [['new', 0], ['old', 1]]) {
  test(`after a corrected provisioner, a resume ${code ? 'keeps' : 'replaces'} the tainted ${tainted} resource`, async (t) => {
    const project = new Project(t, { PATH: `${cache}/bin:${process.env.PATH}`, CHECKPOINT_DISABLE: '1' });
    project.write('old.tf', 'resource "terraform_data" "old" {}\n');
    await project.sh('terraform apply -auto-approve');
    project.write('new.tf', 'resource "terraform_data" "new" {\n  provisioner "local-exec" { command = "typo made" }\n}\n');
    project.write('r.lua', `local infra = require('terraform').workspace {}
local planned = step('plan', function() return infra:plan() end)
step('apply', function() infra:apply(planned) end)`);
    await project.exits(1, 'run', 'r.lua');
    await project.sh(`sed -i s/typo/touch/ new.tf; terraform taint terraform_data.${tainted}`);
    assert.equal(/RB3505.* changes to terraform_data\.old \(replace\), and/.test(await project.exits(code, 'resume')), code === 1);
    assert.equal(project.exists('made'), code === 0);
  });
}
