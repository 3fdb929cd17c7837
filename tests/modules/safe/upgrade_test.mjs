// Runs and records of the last release, continued by this one.
import assert from 'node:assert/strict';

import { releasedProgram } from '../../support/released.mjs';
import { BATCH, safeTest } from './project.mjs';

/** Runs the released program, and returns the ID of the newest run. It rejects a store that this version has written. */
async function released(project, code, ...args) {
  const ended = await project.start(releasedProgram, ...args).ended;
  assert.equal(ended.code, code, ended.output);
  return (await project.lastRun()).run;
}

safeTest('a run resumes before its publication', async (project, safe, service) => {
  project.recipe({ calls: BATCH, after: `gate 'finish'` });
  const delegate = service.delegates.pop();
  await released(project, 1, 'run', 'recipe.lua');
  service.delegates.push(delegate);
  await project.resume(10);
  await project.execute();
  await project.resume(0, '--approve', 'finish');
  assert.deepEqual(project.nonces(), [0]);
});

safeTest('a run resumes in its wait', async (project) => {
  project.recipe({ calls: BATCH, after: `gate 'finish'` });
  await released(project, 10, 'run', 'recipe.lua');
  await project.resume(10);
  await project.execute();
  await project.resume(0, '--approve', 'finish');
  assert.deepEqual(project.nonces(), [0]);
});

safeTest('a run resumes after its execution', async (project) => {
  project.recipe({ calls: BATCH, after: `gate 'finish'` });
  await released(project, 10, 'run', 'recipe.lua');
  await project.execute();
  await released(project, 10, 'resume', '@last');
  assert.match(await project.resume(10, '--rerun', 'change'), /was already executed/);
  await project.resume(0, '--approve', 'finish');
  assert.deepEqual(project.nonces(), [0]);
});

safeTest('the final check covers an execution that the released version saw', async (project, safe) => {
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

safeTest('a file resumes after a review', async (project, safe) => {
  project.recipe({ file: 'batch.json' });
  await released(project, 10, 'run', 'recipe.lua');
  await safe.execute({});
  await released(project, 10, 'resume', '@last', '--answer', 'change/review 1.outcome=wait');
  assert.match(await project.resume(10), /execution 2/);
  await project.executeFile();
  await project.resume(0);
});

safeTest('an old record is adopted while it is open', async (project, safe, service) => {
  const first = await released(project, 10, 'run', 'recipe.lua', '--once-for', 'january');
  await project.expect(0, 'cancel', first);
  assert.match(await project.run(10, '--once-for', 'january', '--fresh'), /the owners must execute/);
  await project.execute();
  await project.resume(0);
  assert.equal(service.posts, 1);
});

safeTest('an old record needs an answer once it is executed', async (project, safe, service) => {
  const old = await released(project, 10, 'run', 'recipe.lua', '--once-for', 'february');
  await project.execute();
  assert.match(await project.run(10, '--fresh', '--once-for', 'march'), new RegExp(`${old} \\(recipe.lua for february\\): .* was executed on`));
  await project.resume(10, '--answer', 'change/duplicate 1.proposal=new');
  assert.equal(service.posts, 2);
});
