// Another checkout needs the last session's uncommitted changes, even if no finished step has used them.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { CiJobs, SET_IMAGE } from '../cli/ci_jobs.mjs';

const EDIT_ALL = 'for name in a b c d e f g; do echo mine >$name; done';
for (const [name, other, difference, CI = ''] of [
  ['its own version of a modified file', `${EDIT_ALL}; echo theirs >a`, /with other uncommitted changes of a\b/],
  ['no changes of the seventh modified file', `${EDIT_ALL}; git checkout -q g`, /with other uncommitted changes of g\b/, 'true'],
  ['the same uncommitted changes', EDIT_ALL, null],
  ['its own version in a CI job', `${EDIT_ALL}; echo token >a`, null, 'true'],
]) {
  test(`another checkout has ${name}`, async (t) => {
    const recipe = `${CI ? SET_IMAGE : ''} step('check', function() sh { 'test -e $OUTSIDE/up', reads = true } end) shell('ship', 'cat a g >$DONE')`;
    const ci = await CiJobs.create(t, recipe, { setup: 'touch a b c d e f g', env: { CI } });
    await ci.clone(EDIT_ALL);
    await ci.here(1, 'run', 'r.lua');
    await ci.clone(`touch ../up; ${other}`);
    if (difference) {
      assert.match(await ci.here(12, 'resume'), difference);
      assert.deepEqual(ci.done(), []);
    }
    await ci.here(0, 'resume', ...(difference ? ['--accept-changes'] : []));
  });
}
