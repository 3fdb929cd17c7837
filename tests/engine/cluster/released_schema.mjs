// A database that the last release has set up. Needs `sh tests/real/setup.sh last_release`.
import { runbook } from '../../support/paths.mjs';
import { releasedProgram } from '../../support/released.mjs';
import { expectExit } from './manual_cluster.mjs';

/** Replaces the database's schema with an empty one of the last release. Returns a function that migrates it. */
export async function useReleasedSchema(db, project) {
  const init = (program) => expectExit(project.start(program, 'store', 'init', '--state', db.url('postgres')), 0);
  await db.sql('DROP SCHEMA runbook CASCADE');
  await init(releasedProgram);
  return async () => {
    const migrated = await init(runbook);
    await db.allowNewProjects();
    return migrated;
  };
}
