// Corrections that do not stop a resume, but for which docs/limits.md promises a note on the console.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { checkout } from './checkout.mjs';

const command = (script) => `step('use', function() change '${script}' end)`;

const CASES = {
  'the checkout has too many directories': {
    before: `seq 10001 | xargs mkdir; seq -f %g/file 10001 | xargs touch; git add -A`,
    steps: command('cat conf'),
    correction: ':',
    note: /could not see all files that "use" read, because the checkout has more than 10,000 directories/,
  },
};

for (const [name, { before = ':', steps, correction, note }] of Object.entries(CASES)) {
  test(`a note is printed if ${name}`, async (t) => {
    const project = await checkout(t, `${steps}\nstep('check', verify)`);
    await project.sh(before);
    const failure = await project.exits(1, 'run', 'r.lua');
    await project.sh(`touch online; ${correction}`);
    assert.match(failure + await project.exits(0, 'resume'), note);
  });
}
