// In a released edition, an unattended run ends as it does with the last release, also if that release has started it.
// Needs `sh tests/real/setup.sh released`.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { runbook } from '../../support/paths.mjs';
import { isBeforeV06, recentPrograms, releasedProgram } from '../../support/released.mjs';
import { cases, StopProject } from './cases.mjs';

async function ending(t, prepare, header, [starter, finisher]) {
  const project = new StopProject(t, header);
  project.program = starter;
  const args = await prepare(project, true);
  project.program = finisher;
  const { code } = await project.runbook(...args);
  return { code, effects: project.lines('effects'), states: (await project.json('runs')).map(({ state }) => state) };
}

const HEADERS = [
  'recipe {}', "recipe { on_replay = 'ask' }", 'recipe { edition = 2 }', "recipe { edition = 2, on_replay = 'repeat' }",
  ...isBeforeV06() ? [] : ['recipe { edition = 3 }'],
];

for (const [kind, { prepare }] of Object.entries(cases)) {
  for (const header of HEADERS) {
    test(`${kind} with ${header}`, async (t) => {
      const expected = await ending(t, prepare, header, [releasedProgram, releasedProgram]);
      assert.deepEqual(await ending(t, prepare, header, [releasedProgram, runbook]), expected);
      assert.deepEqual(await ending(t, prepare, header, [runbook, runbook]), expected);
    });
  }
}

test('the last release continues after a failed command that was marked as done', async (t) => {
  const project = new StopProject(t, '');
  await cases.failed_command.prepare(project, true);
  await project.exits(0, 'mark', '@last', 'pay', 'call-done', '--reason', 'checked');
  project.program = releasedProgram;
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('effects'), ['paid', 'receipt']);
});

for (const [change, code] of [[':', 0], ['echo >>app/a.yaml', 11]]) {
  test(`a directory of manifests that the last release has applied is still compared: ${change}`, async (t) => {
    const project = new StopProject(t);
    project.install('kubectl', `case "$*" in *version*) echo '{"clientVersion":{"gitVersion":"v1.34.3"}}' ;; esac`);
    project.write('app/a.yaml', 'kind: A');
    project.program = releasedProgram;
    await project.fails(`step('deploy', function() require('kubectl').apply { 'app', context = 'test', namespace = 'shop' } end)
      step('check', verify)`);
    await project.sh(change);
    project.program = runbook;
    await project.exits(code, 'resume');
    await project.exits(0, 'resume', '--rerun', 'deploy');
  });
}

for (const [source, header, code, error] of [['header', 'recipe { edition = 4 }', 3, /supports editions 1 to 3/], ['runbook.yaml', '', 2, /needs a later version/]]) {
  test(`version 0.6.0 reads a run with edition 4 in its ${source}, and does not resume it`, { skip: !recentPrograms.c8d54039 }, async (t) => {
    const project = new StopProject(t, header);
    if (!header) project.write('runbook.yaml', 'version: 1\nedition: 4\n');
    await project.fails("step('pay', function() effect 'pay' end) step('check', verify) step('send', function() effect 'send' end)");
    project.program = recentPrograms.c8d54039;
    assert.equal((await project.json('status')).state, 'failed');
    assert.match(await project.exits(code, 'resume'), error);
    assert.deepEqual(project.lines('effects'), ['pay']);
    project.program = runbook;
    await project.exits(0, 'resume');
    assert.deepEqual(project.lines('effects'), ['pay', 'send']);
  });
}
