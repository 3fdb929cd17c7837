// A project's copy of one file of the released version must keep working, or be rejected before the first step.
// Needs `sh tests/real/setup.sh released`. The recipes run against the mocks of their unit tests.
import { strict as assert } from 'node:assert';
import { copyFileSync, cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../../support/project.mjs';
import { isBeforeV03, isFormat2Release, releasedRecipes } from '../../support/released.mjs';

const released = join(releasedRecipes, 'bitte');
const incompatible = isFormat2Release ? ['certificates', 'clusters', 'encrypted', 'repository', 'services', 'workspaces'] : [];
const rejected = incompatible.map((name) => `lib/${name}.lua`);
const ofPrepare = /^(prepare|lib\/(admins|built_image|delegation|images|key_policy|quotas))\.lua$/;

/// The unit tests that run the given file from start to end: [test file, filter].
function testsOf(file) {
  if (file === 'bootstrap.lua') {
    const filters = ['a cluster is made from a skeleton', 'look for the state elsewhere'];
    return [...filters.map((filter) => ['bootstrap_test.lua', filter]), ['procedure_test.lua', 'generation C']];
  }
  // A copy from before 0.3.0 always waits for /etc/ready, which only custom user data can write.
  if (file === 'lib/machines.lua' && isBeforeV03()) return [['first_boot_test.lua', 'custom user data is kept']];
  if (ofPrepare.test(file)) return [['prepare_test.lua', 'through crashes']];
  if (/^(jobs|troubleshoot)\.lua$/.test(file)) return [[file.replace('.lua', '_test.lua'), 'through crashes']];
  return [['bootstrap_test.lua', 'a cluster is made from a skeleton']];
}

const files = readdirSync(released, { recursive: true }).filter((file) => /(?<!_tests?)\.lua$/.test(file));
assert.ok(files.length > 20, files.join(' '));

for (const file of files) {
  test(`an old copy of ${file} ${rejected.includes(file) ? 'is rejected' : 'works'}`, async (t) => {
    const project = new Project(t);
    cpSync(join(top, 'recipes/bitte'), project.root, { recursive: true, dereference: true });
    copyFileSync(join(released, file), project.path(file));
    for (const [name, filter] of testsOf(file)) {
      const { code, output } = await project.runbook('test', `tests/${name}`, '--filter', filter);
      if (rejected.includes(file)) {
        assert.match(output, new RegExp(`${file} is a copy from an older version of runbook`));
      } else {
        assert.equal(code, 0, output);
      }
    }
  });
}
