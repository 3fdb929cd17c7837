// A command on a loop takes linear time. Twenty times the items cost 20 times as much, or 400 times if the time is quadratic.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { LOOPS } from '../../bench/large_runs.mjs';
import { Project } from '../../support/project.mjs';

for (const name of ['undo', 'renamed', 'missing']) {
  test(`the cost of a loop is linear: ${name}`, async (t) => {
    const small = await LOOPS[name](new Project(t), 1_000);
    const large = await LOOPS[name](new Project(t), 20_000);
    for (const work of Object.keys(small)) assert.ok(large[work] < 50 * small[work], `${work}: ${small[work]} s and ${large[work]} s`);
  });
}
