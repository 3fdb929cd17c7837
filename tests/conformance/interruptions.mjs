// Interrupts one once call, resumes its run, and checks that the side effect happened exactly once.
import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';

import { runbook } from '../support/project.mjs';
import { waitUntil } from '../support/wait.mjs';

const EXIT_UNKNOWN = 11;

/** Lets the held call continue. A trapped request fails with `fault`. */
export function release(project, fault = '') {
  project.write('release.new', fault);
  renameSync(project.path('release.new'), project.path('release'));
}

/** The interruptions that every row gets. Each receives the session while its call is held. */
export const interruptions = {
  'kill -9': (session) => session.child.kill('SIGKILL'),
  // A probe may wait for the held command, so the session does not always end before the release.
  'a timeout': (session, seconds) => session.endsWithin(seconds + 2),
};

/** The first Ctrl-C waits for requests in flight, and the second abandons them. */
export async function pressCtrlC(session) {
  session.child.kill('SIGINT');
  // Two pending signals would merge into one.
  await waitUntil(() => session.output.includes('Ctrl-C'), { process: session });
  if (!(await session.endsWithin(0.5))) session.child.kill('SIGINT');
  await session.endsWithin(15);
}

/**
 * In the row's call, `limit` is the timeout in the timeout case and nil otherwise. A call that does not use it runs out
 * of its step's timeout instead, which the resume no longer has.
 */
function writeRecipe(project, primitive, row, seconds, isResume) {
  const module = primitive.split('.')[0];
  const limit = seconds ? `'${seconds}s'` : 'nil';
  const stepLimit = isResume || /\blimit\b/.test(row.call) ? 'nil' : limit;
  project.write(
    'recipe.lua',
    `local ${module}, limit = require '${module}', ${limit}\n${row.setup ?? ''}\n` +
      `step('act', { timeout = ${stepLimit} }, function() ${row.call} end)\n`,
  );
}

/** Resumes until the run is done, and answers truthfully when asked whether the call happened. */
async function finish(project, row, transcript) {
  let wasAsked = false;
  for (let resumes = 0; resumes < 4; resumes += 1) {
    const { code, output } = await project.runbook('resume', '@last', '--no-input');
    transcript.push(`$ runbook resume (exit ${code})\n${output}`);
    const count = await row.count();
    assert.ok(count <= 1, `the side effect happened ${count} times\n${transcript.join('\n')}`);
    if (code === 0) return wasAsked;
    if (code === EXIT_UNKNOWN) {
      wasAsked = true;
      const verdict = count === 1 ? 'call-done' : 'not-done';
      const marked = await project.runbook('mark', '@last', 'act', verdict, '--reason', 'counted');
      assert.equal(marked.code, 0, marked.output);
    }
  }
  return assert.fail(`the run does not finish\n${transcript.join('\n')}`);
}

/**
 * Runs the row's recipe, calls `interrupt` while the call is held, and finishes the run. `seconds` is the call's timeout.
 * Returns false if the timeout did not expire while the call was held.
 */
export async function checkInterruption(project, declaration, row, interrupt, seconds) {
  writeRecipe(project, declaration.primitive, row, seconds, false);
  const session = project.start(runbook, 'run', 'recipe.lua', '--no-input');
  project.defer(() => session.child.kill('SIGKILL'));
  await waitUntil(() => project.exists('held') || session.hasEnded);
  if (!project.exists('held')) {
    assert.ok(seconds, `the call was never held\n${session.output}`);
    return false;
  }
  await interrupt(session, seconds);
  if (!project.exists('release')) release(project);
  const { code, output } = await session.ended;
  if (seconds && code === 0 && !/interrupted|recovered/.test(output)) {
    assert.equal(await row.count(), 1, output);
    return false;
  }
  const transcript = [`$ runbook run (exit ${code})\n${output}`];

  writeRecipe(project, declaration.primitive, row, seconds, true);
  const wasAsked = code !== 0 && (await finish(project, row, transcript));
  assert.equal(await row.count(), 1, transcript.join('\n'));
  assert.ok(declaration.probe || wasAsked, `without a probe, a person must decide\n${transcript.join('\n')}`);
  return true;
}
