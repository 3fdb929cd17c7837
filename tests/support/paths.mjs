// The locations of the checkout, the program under test and the real tools.
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

export const top = fileURLToPath(new URL('../..', import.meta.url));
export const runbook = resolve(process.env.RUNBOOK_BINARY ?? join(top, 'build/runbook'));
export const cache = process.env.RUNBOOK_REAL_CACHE ?? join(homedir(), '.cache/runbook-real');
