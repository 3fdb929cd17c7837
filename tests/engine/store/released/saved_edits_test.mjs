// Runs with saved edits and the released programs. Needs `sh tests/real/setup.sh postgres released older_release`.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import { runbook } from '../../../support/project.mjs';
import { STATE_KEY, startPostgres } from '../../../support/postgres.mjs';
import { isBeforeV03, scheduledPrograms } from '../../../support/released.mjs';
import { APPLY, APPROVE, CiJobs, SET_IMAGE } from '../../cli/ci_jobs.mjs';

const db = await startPostgres({ after });
let projects = 0;
const STORES = {
  SQLite: () => ({}),
  PostgreSQL: () => ({ RUNBOOK_STATE: db.url(), RUNBOOK_PROJECT: `p${++projects}`, RUNBOOK_STATE_KEY: STATE_KEY }),
};

for (const [store, env] of Object.entries(STORES)) {
  for (const [commit, program] of Object.entries(scheduledPrograms)) {
    test(`${commit} reads and resumes a run with saved edits (${store})`, async (t) => {
      const ci = await CiJobs.create(t, `${SET_IMAGE} shell('check', 'test -e $OUTSIDE/up || { echo partial >app.yaml; false; }')
        gate 'go' ${APPLY}`, { env: env() });
      await ci.job(1, 'run', 'r.lua');
      ci.write('up', '');
      ci.program = program;
      assert.match(await ci.job(0, 'status'), /failed.*set image/);
      await ci.job(10, 'resume');
      ci.program = runbook;
      await ci.job(0, ...APPROVE);
      assert.deepEqual(ci.done(), ['shop:2']);
    });

    test(`${commit} reads and resumes a run with titles, which its own run gets (${store})`, async (t) => {
      const ci = await CiJobs.create(t, "shell('check', 'test -e $OUTSIDE/up') gate 'go'",
        { env: env(), setup: "printf 'check: probe the site\\ngo: approve the release\\n' >titles.yaml" });
      ci.program = program;
      await ci.job(1, 'run', 'r.lua');
      ci.program = runbook;
      assert.match(await ci.job(1, 'resume', '--until', 'approve the release'), /FAIL probe the site/);
      ci.write('up', '');
      ci.program = program;
      const shown = isBeforeV03(commit) ? 'check' : 'probe the site';
      assert.match(await ci.job(0, 'status'), new RegExp(`failed ${shown}`));
      assert.match(await ci.job(10, 'resume'), new RegExp(`ok ${shown}`));
      ci.program = runbook;
      assert.match(await ci.job(0, 'status'), /ok probe the site/);
      await ci.job(0, 'resume', '--approve', 'approve the release');
    });

    if (isBeforeV03(commit)) {
      test(`a run of ${commit} continues with a warning (${store})`, async (t) => {
        const ci = await CiJobs.create(t, `${SET_IMAGE} gate 'go'`, { env: env() });
        ci.program = program;
        await ci.job(10, 'run', 'r.lua');
        ci.program = runbook;
        assert.match(await ci.job(0, ...APPROVE), /uncommitted changes are different|warning: an older version/);
      });
    } else {
      test(`a run of ${commit} continues with its saved edits (${store})`, async (t) => {
        const ci = await CiJobs.create(t, `${SET_IMAGE} gate 'go' ${APPLY}`, { env: env() });
        ci.program = program;
        await ci.job(10, 'run', 'r.lua');
        ci.program = runbook;
        assert.doesNotMatch(await ci.job(0, ...APPROVE), /uncommitted changes are different|warning: an older version/);
        assert.deepEqual(ci.done(), ['shop:2']);
      });
    }
  }
}
