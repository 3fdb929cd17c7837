// Runs and records of the released versions, continued by this one.
import assert from 'node:assert/strict';

import { isBeforeV03, recentPrograms } from '../../support/released.mjs';
import { BATCH, safeTest } from './project.mjs';

for (const [commit, program] of Object.entries(recentPrograms)) {
  /** Runs the released program, and returns the ID of the newest run. */
  async function released(project, code, ...args) {
    const ended = await project.start(program, ...args).ended;
    assert.equal(ended.code, code, ended.output);
    return (await project.lastRun()).run;
  }

  safeTest(`${commit}: a run resumes before its publication, in its wait, and after its execution`, async (project, safe, service) => {
    project.recipe({ calls: BATCH, after: `gate 'finish'` });
    const delegate = service.delegates.pop();
    await released(project, 1, 'run', 'recipe.lua');
    service.delegates.push(delegate);
    await project.resume(10);
    await project.execute();
    await project.resume(0, '--approve', 'finish');

    await released(project, 10, 'run', 'recipe.lua');
    await project.resume(10);
    await project.execute();
    await project.resume(0, '--approve', 'finish');

    await released(project, 10, 'run', 'recipe.lua');
    await project.execute();
    await released(project, 10, 'resume', '@last');
    assert.match(await project.resume(10, '--rerun', 'change'), /was already executed/);
    await project.resume(0, '--approve', 'finish');
    assert.deepEqual(project.nonces(), [0, 1, 2]);
  });

  safeTest(`${commit}: the final check covers an execution that the released version saw`, async (project, safe) => {
    project.recipe({ after: `gate 'finish'` });
    await released(project, 10, 'run', 'recipe.lua');
    const snapshot = await safe.rpc('evm_snapshot');
    await project.execute();
    await released(project, 10, 'resume', '@last');
    await safe.rpc('evm_revert', snapshot);
    assert.match(await project.resume(12, '--approve', 'finish'), /no longer on the chain/);
    await project.execute();
    await project.resume(0);
  });

  safeTest(`${commit}: a file resumes after a review`, async (project, safe) => {
    project.recipe({ file: 'batch.json' });
    await released(project, 10, 'run', 'recipe.lua');
    await safe.execute({});
    await released(project, 10, 'resume', '@last', '--answer', 'change/review 1.outcome=wait');
    assert.match(await project.resume(10), /execution 2/);
    await project.executeFile();
    await project.resume(0);
  });

  safeTest(`${commit}: an old record is adopted with a warning while it is open, and needs an answer once it is executed`, async (project, safe, service) => {
    // Since 0.3.0, a record has a purpose, and only a run with the same one adopts it.
    const purpose = isBeforeV03(commit) ? [] : ['--once-for', 'january'];
    const first = await released(project, 10, 'run', 'recipe.lua', ...purpose);
    await project.expect(0, 'cancel', first);
    const again = isBeforeV03(commit) ? [] : ['--fresh'];
    assert.match(await project.run(10, '--once-for', 'january', ...again), new RegExp(`warning: adopted the proposal of run ${first}`));
    await project.execute();
    await project.resume(0);

    const second = await released(project, 10, 'run', 'recipe.lua', '--once-for', 'february');
    await project.execute();
    const proposer = isBeforeV03(commit) ? second : `${second} \\(recipe.lua for february\\)`;
    assert.match(await project.run(10, '--fresh', '--once-for', 'march'), new RegExp(`${proposer}: .* was executed on`));
    await project.resume(10, '--answer', 'change/duplicate 1.proposal=new');
    assert.equal(service.posts, 3);

    // The released version can still use the records.
    await released(project, 10, 'run', 'recipe.lua', '--fresh');
    await released(project, 0, 'resume', second);
    assert.equal(service.posts, 3);
  });
}
