// Selects the edition in which a test runs the shipped recipes, which declare none.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { seed } from '../support/random.mjs';

/** RUNBOOK_TEST_EDITION, or else 3 for an odd seed and 1 for an even one. 1 means no edition. */
export const edition = Number(process.env.RUNBOOK_TEST_EDITION ?? (seed % 2 === 1 ? 3 : 1));
assert.ok([1, 2, 3, 4].includes(edition), 'RUNBOOK_TEST_EDITION must be from 1 to 4');

/** Sets the edition in the runbook.yaml of the project in `root`. Edition 1 removes the key, which older versions reject. */
export function setEdition(root, chosen = edition) {
  const file = join(root, 'runbook.yaml');
  if (chosen === 1 && !existsSync(file)) return;
  const rest = existsSync(file) ? readFileSync(file, 'utf8').replace(/^edition:.*\n?/m, '') : 'version: 1\n';
  writeFileSync(file, chosen === 1 ? rest : `edition: ${chosen}\n${rest}`);
}
