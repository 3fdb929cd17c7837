// Corrections that do not stop a resume, but for which docs/undetected.md promises a note on the console.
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

for (const [script, warnings] of [['tar -c . | wc', 1], ['tar -c --exclude .runbook . | wc; find .; git add -A; runbook status; runbook logs', 0]]) {
  test(`warnings about a copied store after ${script}: ${warnings}`, async (t) => {
    // tar fails if the journal changes meanwhile.
    const project = await checkout(t, `each('pack', { 'a', 'b' }, function() change 'set +o pipefail; ${script}' end)`);
    const output = await project.exits(0, 'run', 'r.lua');
    assert.equal(output.split('warning: a command has read .runbook,').length - 1, warnings, output);
  });
}

test('quiet output has the warning about a copied store', async (t) => {
  const project = await checkout(t, "step('search', function() change 'grep -r old .' end)");
  assert.match(await project.exits(0, 'run', 'r.lua', '--output', 'quiet'), /a command has read \.runbook/);
});
