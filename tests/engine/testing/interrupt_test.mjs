// A signal ends `runbook test`, and not only the current file.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

test('Ctrl-C skips the remaining test files', async (t) => {
  const project = new Project(t);
  const testOf = (script) => `require('test')('t', function() require('process').sh { '${script}', reads = true } end)`;
  // bash ignores a SIGINT that arrives while a child is exiting normally, so the marker is written without a child.
  project.write('a_test.lua', testOf(': >first; exec sleep 600'));
  project.write('b_test.lua', testOf('touch second'));
  const session = project.start(runbook, 'test', 'a_test.lua', 'b_test.lua');
  await waitUntil(() => project.exists('first'), { process: session });
  session.child.kill('SIGINT');
  const { code, output } = await session.ended;
  assert.equal(code, 130, output);
  assert.ok(!project.exists('second'));
});
