// The last release, which tests/real/released.sh names and builds. RUNBOOK_RELEASED selects another commit.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { cache, top } from './paths.mjs';

const script = readFileSync(join(top, 'tests/real/released.sh'), 'utf8');

export const releasedCommit = process.env.RUNBOOK_RELEASED || /^last_release=(\w+)$/m.exec(script)[1];
export const releasedProgram = join(cache, 'released', releasedCommit, 'runbook');
export const releasedRecipes = join(cache, 'released', releasedCommit, 'recipes');
