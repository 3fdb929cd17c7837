// The released versions that tests/real/released.sh builds. RUNBOOK_RELEASED selects another commit.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { cache, top } from './project.mjs';

const script = readFileSync(join(top, 'tests/real/released.sh'), 'utf8');
const commitOf = (variable) => process.env.RUNBOOK_RELEASED || new RegExp(`^${variable}=(\\w+)$`, 'm').exec(script)[1];

export const releasedCommit = commitOf('latest_release');
export const releasedProgram = join(cache, 'released', releasedCommit, 'runbook');
export const releasedRecipes = join(cache, 'released', releasedCommit, 'recipes');
export const olderProgram = join(cache, 'released', commitOf('older_release'), 'runbook');
/** The programs that a schedule's image may have, by commit. */
export const scheduledPrograms = { [commitOf('older_release')]: olderProgram, [releasedCommit]: releasedProgram };

/** Whether this is the release with SQLite format 2. Its shipped recipes differ from those of later releases. */
export const isFormat2Release = releasedCommit.startsWith('b798ade');
