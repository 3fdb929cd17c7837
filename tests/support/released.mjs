// The released versions that tests/real/released.sh builds. RUNBOOK_RELEASED replaces them all with one commit.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { cache, top } from './paths.mjs';

const script = readFileSync(join(top, 'tests/real/released.sh'), 'utf8');
const commitsOf = (variable) => (process.env.RUNBOOK_RELEASED || new RegExp(`^${variable}='?([\\w ]+)'?$`, 'm').exec(script)[1]).split(' ');
const programOf = (commit) => join(cache, 'released', commit, 'runbook');

const recentCommits = commitsOf('recent_releases');
export const [olderCommit] = commitsOf('older_release');

/** The release for a test file that handles one at a time: the newest, or RUNBOOK_RELEASED. */
export const [releasedCommit] = recentCommits;
export const releasedProgram = programOf(releasedCommit);
export const releasedRecipes = join(cache, 'released', releasedCommit, 'recipes');

/** The programs of the tool `released`, by commit. */
export const recentPrograms = Object.fromEntries(recentCommits.map((commit) => [commit, programOf(commit)]));
export const olderProgram = programOf(olderCommit);
/** The programs that a schedule's image or another user of a shared store may have, by commit. */
export const scheduledPrograms = { [olderCommit]: olderProgram, ...recentPrograms };

/** Whether this is the release with SQLite format 2. Its shipped recipes differ from those of later releases. */
export const isFormat2Release = releasedCommit.startsWith('b798ade');

/** Whether a release is older than version 0.3.0. */
export const isBeforeV03 = (commit = releasedCommit) => /^(3892a13|b798ade|7fbe7c6|8c30fcf)/.test(commit);
/** Whether a release is older than version 0.6.0, which made the last changes to edition 3. */
export const isBeforeV06 = (commit = releasedCommit) => isBeforeV03(commit) || /^(9802a88|38e9010f|4073d7dc)/.test(commit);
