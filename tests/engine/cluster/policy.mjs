// The policies that `runbook doctor --on NAME --print` writes.
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { runbook } from '../../support/project.mjs';

/** Returns a runbook.yaml with the cluster `prod`, and a database that does not exist. */
export function offlineConfiguration(entry) {
  const prod = { image: 'runbook:1', secrets: { RUNBOOK_STATE_KEY: 'runbook/key' }, ...entry };
  return JSON.stringify({ version: 1, state: 'postgres:///ops?host=/nonexistent', project: 'shop', clusters: { prod } });
}

/** Returns the policy of a `clusters` entry for 'operators' or 'jobs'. */
export function printedPolicy(entry, holder) {
  const cwd = fs.mkdtempSync(join(tmpdir(), 'rb-policy-'));
  try {
    fs.mkdirSync(join(cwd, '.git'));
    fs.writeFileSync(join(cwd, 'runbook.yaml'), offlineConfiguration(entry));
    return execFileSync(runbook, ['doctor', '--on', 'prod', '--print', '--for', holder], { cwd, env: { HOME: cwd }, encoding: 'utf8' });
  } finally {
    fs.rmSync(cwd, { recursive: true });
  }
}
