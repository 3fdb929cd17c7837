// Version 0.6.0 ends a marked payment as not done while it can still be mined. This version must not pay it again.
// Needs `sh tests/real/setup.sh released`.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { CAPPED, OpenPayment } from '../../../modules/eth/open_payment.mjs';
import { releasedProgram } from '../../../support/released.mjs';

const BODY = `step('pay', function() sh { 'test ! -e broken', reads = true } pay(alice, 7) end)`;
const NODE = { mined: (project) => project.mine(), dropped: (project) => project.drop(), pending: () => {} };

for (const verdict of ['not-done', 'call-done']) {
  for (const [state, prepare] of Object.entries(NODE)) {
    test(`a ${state} payment that was closed after ${verdict} is made once`, async (t) => {
      const project = await OpenPayment.create(t, BODY, { handle: CAPPED });
      await project.decide('pay', verdict);
      project.write('broken', '');
      const { code, output } = await project.start(releasedProgram, 'resume').ended;
      assert.equal(code, 1, output);
      await project.sh('rm broken');
      await prepare(project);
      await project.minedWhen((printed) => /running +pay/.test(printed), 0, 'resume');
      assert.equal(await project.paid(), 7);
    });
  }
}
