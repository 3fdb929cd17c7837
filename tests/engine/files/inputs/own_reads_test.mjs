// runbook's own commands, typed in another terminal, do not read for a running step.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { checkout, COMMIT } from './checkout.mjs';

const FILES = { 'tools/fix.sh': 'old', 'lib/util.lua': 'return {}', 'lib/more/a.lua': 'return {}', 'recipes/other.lua': "require 'util' recipe {} step('a', function() end)" };
const FIX = `echo new >tools/fix.sh; touch new lib/new lib/more/new; echo '-- fixed' | tee -a lib/util.lua lib/more/a.lua >>recipes/other.lua; git add -A; ${COMMIT}`;
const until = (file) => `until test -e ${file}; do sleep 0.01; done`;

/** Types `commands` while the step's script runs, and then commits a fix of all files. */
async function fixedAfter(t, commands, script = ':') {
  const project = await checkout(t, `step('wait', function() change 'touch paused.log; ${until('continued.log')}; ${script}' end) step('check', verify)`, FILES);
  await Promise.all([project.failAndCorrect({}), project.sh(`${until('paused.log')}; ${commands} >/dev/null 2>&1 || :; touch continued.log`)]);
  await project.sh(FIX);
  return project;
}

describe('a resume continues after', { concurrency: 2 }, () => {
  for (const command of ['', 'list', 'check', 'check recipes/other.lua', 'status', 'report', 'doctor', 'plan recipes/other.lua', 'run other --help',
    'run missing.lua', 'run r.lua', 'resume', 'resume --dry-run', 'test', 'plan r.lua', '__complete zsh run ""']) {
    test(`runbook ${command}`, async (t) => {
      const project = await fixedAfter(t, `runbook ${command}`);
      await project.exits(0, 'resume');
      assert.equal(await project.sh('find .runbook -name ".runbook-read-*"'), '');
    });
  }
});

test("the step's own reads of the same files still count", async (t) => {
  const report = await (await fixedAfter(t, 'runbook check', 'ls tools; cat recipes/other.lua')).exits(11, 'resume');
  assert.match(report, /recipes\/other\.lua has changed since it was read while "wait" ran/);
  assert.match(report, /tools\/fix\.sh has changed since its directory was listed while "wait" ran/);
});

test('so do those of a runbook that the step has started', async (t) => {
  assert.match(await (await fixedAfter(t, ':', 'runbook check recipes/other.lua || :')).exits(11, 'resume'), /recipes\/other\.lua has changed/);
});
