// The last release is killed in an approved deployment, and this version resumes it. Run in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project, cache } from '../support/project.mjs';
import { releasedProgram } from '../support/released.mjs';
import { waitUntil } from '../support/wait.mjs';
import * as nomad from './systems/nomad.mjs';
import * as terraform from './systems/terraform.mjs';

const RECIPES = {
  'nomad.run_job': `local plan = step('plan', function() return cluster:plan 'job.json' end)
    gate('approve', { show = plan.text })
    step('deploy', function() assert(cluster:run_job { 'job.json', check_index = plan.index }.changed) end)`,
  'terraform.apply': `local approved = infra:approve(step('plan', function() return infra:plan() end), { name = 'approve' })
    step('deploy', function() infra:apply(approved) end)`,
};

for (const [primitive, recipe] of Object.entries(RECIPES)) {
  const [module] = primitive.split('.');
  const system = { nomad, terraform }[module];
  for (const isKilled of [false, true]) {
    test(`${primitive} happens once after the release ${isKilled ? 'was killed in it' : 'recorded its approval'}`, async (t) => {
      const project = new Project(t, { PATH: `${cache}/bin:${process.env.PATH}` });
      const { setup, count } = await system.rows[primitive](project, await system.start?.(project));
      project.write('r.lua', `local ${module} = require '${module}'\n${setup}\n${recipe}`);
      await project.sh(`${releasedProgram} run r.lua || ${releasedProgram} approve @last`);
      assert.equal(await count(), 0);
      if (isKilled) {
        const session = project.start(releasedProgram, 'resume');
        await waitUntil(() => project.exists('held'));
        session.child.kill('SIGKILL');
        await session.ended;
      }
      project.write('release', '');
      await project.exits(0, 'resume');
      assert.equal(await count(), 1);
    });
  }
}
