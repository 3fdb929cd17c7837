// Selects the cases of a long test: RUNBOOK_SHARE percent of them, chosen by RUNBOOK_SEED. share.h does the same in C++.
import { test } from 'node:test';

import { seed } from './random.mjs';

const stride = Math.floor(100 / Math.min(Math.max(Number(process.env.RUNBOOK_SHARE ?? 100), 1), 100));

/** The number of times that a test kills a run: RUNBOOK_KILLS, or else the test's own number. */
export const killCount = (usual) => Number(process.env.RUNBOOK_KILLS ?? usual);

/** Returns the selected cases: at least one, unless the list is empty. */
export function sampled(cases) {
  return cases.filter((_, index) => (index + seed) % Math.min(stride, cases.length) === 0);
}

let declared = 0;

/** Like `test` of node:test, but declares only the selected tests. */
export function sampledTest(...args) {
  declared += 1;
  if ((declared + seed) % stride === 0) test(...args);
}
