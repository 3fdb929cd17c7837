// The rollbacks of Helm, with server-side and client-side apply, on a real control plane.
import { test } from 'node:test';

import { seed } from '../../support/random.mjs';
import { HELM_CASES } from './helm_cases.mjs';
import { VARIANTS, helmSubject, startControlPlane } from './helm_subject.mjs';
import { SHARED_CASES, checkCases, compareRollbacks } from './rollbacks.mjs';

const KINDS = ['hotfix', 'restart', 'scale', 'stuck', 'stop', 'raced', 'recalled'];
const variants = Object.entries(VARIANTS);

test('rollback sequences of Helm', async (t) => {
  const plane = await startControlPlane(t);
  for (const [name, variant] of variants) {
    await t.test(`rollback sequences of ${name}`, (inner) => compareRollbacks(inner, KINDS, (owner) => helmSubject(owner, plane, variant)));
  }
});

test('rollback cases of Helm', async (t) => {
  const plane = await startControlPlane(t);
  const cases = Object.entries({ ...SHARED_CASES, ...HELM_CASES }).map(([title, check]) => [title, (subject) => check(subject, plane)]);
  for (const [offset, [name, variant]] of variants.entries()) {
    // The seed selects one variant for each case.
    const own = cases.filter((_, index) => (index + seed) % variants.length === offset);
    await t.test(`rollback cases of ${name}`, (inner) => checkCases(inner, Object.fromEntries(own), (owner) => helmSubject(owner, plane, variant)));
  }
});
