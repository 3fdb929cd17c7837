// The last release, which tests/real/released.sh names and builds. RUNBOOK_RELEASED selects another commit.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { cache, top } from './paths.mjs';

const script = readFileSync(join(top, 'tests/real/released.sh'), 'utf8');

export const releasedCommit = process.env.RUNBOOK_RELEASED || /^last_release=(\w+)$/m.exec(script)[1];
export const releasedProgram = join(cache, 'released', releasedCommit, 'runbook');
export const releasedRecipes = join(cache, 'released', releasedCommit, 'recipes');

export const recentPrograms = { [releasedCommit]: releasedProgram };
export const olderCommit = releasedCommit;
export const olderProgram = releasedProgram;
export const scheduledPrograms = recentPrograms;

/** Whether this is the release with SQLite format 2. Its shipped recipes differ from those of later releases. */
export const isFormat2Release = releasedCommit.startsWith('b798ade');

/** Whether a release is older than version 0.3.0. */
export const isBeforeV03 = (commit = releasedCommit) => /^(3892a13|b798ade|7fbe7c6|8c30fcf)/.test(commit);
/** Whether a release is older than version 0.6.0, which made the last changes to edition 3. */
export const isBeforeV06 = (commit = releasedCommit) => isBeforeV03(commit) || /^(9802a88|38e9010f|4073d7dc)/.test(commit);
