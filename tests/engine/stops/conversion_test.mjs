// A command that only converts local files is no conflict while those files are unchanged.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { StopProject } from './cases.mjs';

const GUNZIP = "'gunzip', '-c', 'dump.gz'";

/** Returns the project and the report of a restore that has failed after it dropped the tables. */
async function failedRestore(t, command, later = '') {
  const project = new StopProject(t);
  await project.sh('seq 50000 | gzip >dump.gz; mkdir backups; cp dump.gz backups/nested.gz');
  project.recipe(`step('restore', function()
    process.run { ${command}, reads = true, stdout_file = 'dump.sql' }
    effect 'drop' ${later} verify()
    process.sh 'tail -1 dump.sql >>effects'
  end)`);
  const report = await project.exits(1, 'run', 'r.lua');
  return [project, report];
}

describe('conversions', { concurrency: 2 }, () => {
  for (const command of [GUNZIP, "'gzip', '-d', stdin_file = 'dump.gz'", "'zcat', 'nested.gz', cwd = 'backups'"]) {
    test(`${command} is not questioned`, async (t) => {
      const [project, report] = await failedRestore(t, command);
      assert.doesNotMatch(report, /--reuse|would repeat/);
      await project.exits(1, 'resume');
      project.write('online', '');
      await project.exits(0, 'resume');
      assert.deepEqual(project.lines('effects'), ['drop', '50000']);
    });
  }

  for (const [name, command, later, edit = ':'] of [
    ['the source was replaced', GUNZIP, '', 'echo 7 | gzip >dump.gz'],
    ['the output was edited', GUNZIP, '', 'echo 7 >>dump.sql'],
    ['the step has edited the output', GUNZIP, "process.sh 'echo 7 >>dump.sql'"],
    ['the step has replaced the source', GUNZIP, "process.sh 'echo 7 | gzip >dump.gz'"],
    ['the argument is not the whole name of the source', "'gunzip', '-c', 'dump'", ''],
    ['the program may read something else', "'wc', 'dump.gz'", ''],
  ]) {
    test(`it is a conflict if ${name}`, async (t) => {
      const [project] = await failedRestore(t, command, later);
      await project.sh(edit);
      const before = project.read('dump.sql');
      assert.match(await project.exits(11, 'resume'), /RB1227/);
      assert.equal(project.read('dump.sql'), before);
      assert.match(await project.exits(0, 'runs'), /^\S+ +needs a decision /);
      assert.equal((await project.json('runs'))[0].state, 'unknown');
    });
  }
});
