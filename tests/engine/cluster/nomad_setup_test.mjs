// The setup guide on Nomad, and `doctor --on`. Needs a new cluster of tests/real/nomad.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Guide } from './setup_guide.mjs';

test('the guide leads from an empty database to a scheduled run on Nomad', { concurrency: 3 }, async (t) => {
  const { NOMAD_ADDR, NOMAD_CACERT, NOMAD_CLIENT_CERT, NOMAD_CLIENT_KEY, NOMAD_TOKEN } = process.env;
  const administrator = { NOMAD_ADDR, NOMAD_CACERT, NOMAD_CLIENT_CERT, NOMAD_CLIENT_KEY, NOMAD_TOKEN };
  const guide = await Guide.follow(t, 'Nomad', administrator);
  assert.match(await guide.user.sh('nomad acl token self'), /Type += client[^]*Policies += \[runbook-operators\]/);

  await guide.runTests(t, {
    'doctor reports a variable outside the policy': (t) => guide.expectProblems(
      guide.variant(t, { secrets: { RUNBOOK_STATE_KEY: 'other/key' } }), /^secrets: .*variable other.* -> .*--print --for jobs/),
    'doctor reports missing permissions': (t) => guide.expectProblems(
      guide.variant(t, { nomad: { namespace: 'default' } }), /^cluster: RB3603.* -> .*doctor --on prod --print/),
  });
  await guide.user.sh('for action in pause resume remove; do runbook schedule $action nightly; done');
  const jobs = (await guide.user.sh('nomad job status -namespace ops')).match(/^runbook-doctor.*/gm);
  assert.deepEqual(jobs.filter((line) => !line.includes('(stopped)')), []);
});
