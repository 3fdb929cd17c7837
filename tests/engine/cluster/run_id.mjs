// Run IDs in the output of runbook, for the tests of every platform.
import assert from 'node:assert/strict';

/** Returns the first run ID in `output`, which must contain one. */
export function runIn(output) {
  return /\b[0-9a-f]{4}-[a-z]+-[a-z]+\b/.exec(output)?.[0] ?? assert.fail(`no run ID in:\n${output}`);
}
