// Dry runs of the git module.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { plan, snapshot } from '../ssh/planning.mjs';

test('a dry run leaves the repository and its index as they are', async (t) => {
  const project = new Project(t);
  await project.sh(`git init -q repository; cd repository; echo 1 >file; git add file
    git -c user.name=Ada -c user.email=ada@example.com commit -qm first; touch -d yesterday file; echo 2 >new`);
  project.write('r.lua', `local git = require 'git'
    step('release', function()
      assert(git.run { 'status', '--porcelain', folder = 'repository', reads = true }.text == '?? new')
      git.commit('second', { folder = 'repository' })
      git.push { folder = 'repository' }
    end)`);
  const before = await snapshot(project, 'repository');
  const planned = await plan(project, 'r.lua');
  assert.deepEqual(planned.verdicts, ['change', 'unknown'], planned.output);
  assert.equal(await snapshot(project, 'repository'), before);
});
