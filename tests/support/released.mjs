// The released version that `sh tests/real/setup.sh released` builds. RUNBOOK_RELEASED selects an earlier commit.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { cache, top } from '../conformance/project.mjs';

const [, latest] = /^latest_release=(\w+)$/m.exec(readFileSync(join(top, 'tests/real/released.sh'), 'utf8'));

export const releasedCommit = process.env.RUNBOOK_RELEASED || latest;
export const releasedProgram = join(cache, 'released', releasedCommit, 'runbook');
export const releasedRecipes = join(cache, 'released', releasedCommit, 'recipes');

/** Whether this is the release with SQLite format 2. Its shipped recipes differ from those of later releases. */
export const isFormat2Release = releasedCommit.startsWith('b798ade');
