// Version 0.6.0 ends a marked payment as not done while it can still be mined. This version must not pay it again.
// Needs that version as the released program: `sh tests/real/run.sh upgrade_payments`.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { CAPPED, OpenPayment } from '../../../modules/eth/open_payment.mjs';
import { runbook } from '../../../support/project.mjs';
import { releasedProgram } from '../../../support/released.mjs';

const BODY = `step('pay', function() sh { 'test ! -e broken', reads = true } pay(alice, 7) end)`;
const NODE = { mined: (project) => project.mine(), dropped: (project) => project.drop(), pending: () => {} };

function useReleasedProgram(project) {
  project.start = (program, ...args) => OpenPayment.prototype.start.call(project, program === runbook ? releasedProgram : program, ...args);
}

for (const verdict of ['not-done', 'call-done']) {
  for (const [state, prepare] of Object.entries(NODE)) {
    test(`a ${state} payment that was closed after ${verdict} is made once`, async (t) => {
      const project = await OpenPayment.create(t, BODY, { handle: CAPPED, prepare: useReleasedProgram });
      await project.decide('pay', verdict);
      project.write('broken', '');
      await project.exits(1, 'resume');
      delete project.start;
      await project.sh('rm broken');
      await prepare(project);
      await project.minedWhen((printed) => /running +pay/.test(printed), 0, 'resume');
      assert.equal(await project.paid(), 7);
    });
  }
}
