// What the diff of a file shows and hides.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../support/project.mjs';
import { assertMasked, diffSamples } from './diff_samples.mjs';
import { plan } from './ssh/planning.mjs';

test('a diff shows every changed setting and no credential', async (t) => {
  const project = new Project(t);
  const samples = diffSamples(60);
  samples.forEach(({ before, after }, i) => {
    const newline = i % 4 === 0 ? '\r\n' : '\n';
    project.write(`old/${i}`, before.replaceAll('\n', newline));
    project.write(`new/${i}`, after.replaceAll('\n', newline));
  });
  project.write('r.lua', `step('copy', function()
    for i = 0, ${samples.length - 1} do require('fs').copy('new/' .. i, 'old/' .. i) end
  end)`);
  const { calls } = await plan(project, 'r.lua');
  assertMasked(calls.flatMap((call) => call.diff).join('\n'), samples);
});

test('diff = false hides the content of a file and of its copies', async (t) => {
  const project = new Project(t);
  project.write('a', 'confidential 1\n');
  project.write('r.lua', `local fs = require 'fs'
    step('write', function()
      fs.copy { 'a', 'b', diff = false }
      fs.write { 'a', 'confidential 2', diff = false }
      fs.copy('a', 'c')
    end)`);
  const { verdicts, output } = await plan(project, 'r.lua');
  assert.deepEqual(verdicts, ['change', 'change', 'change']);
  assert.doesNotMatch(output, /confidential/);
});

test('the line that a secret replaces is hidden, even if a part of it is masked', async (t) => {
  const project = new Project(t, { VALUE: 'the-new-value' });
  project.write('a', 'login the-old-value --token=abc\n');
  project.write('r.lua', `local value = secret('value', { env = 'VALUE' })
    step('write', function() require('fs').write('a', 'login ' .. value .. ' --token abc') end)`);
  const { output } = await plan(project, 'r.lua');
  assert.match(output, /\+login \[secret value\] --token \(hidden\)/);
  assert.doesNotMatch(output, /the-(old|new)-value/);
});
