// Commands whose processes runbook may not signal, as with sudo. Here runbook lacks CAP_KILL, and the worker is another user.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

const AS_ROOT = { skip: process.getuid() !== 0 && 'changing the user needs root' };
const RETRY = `retry = { attempts = 2, initial = '1ms' }`;
const RUNNING = /still running as another user: pids \d+ \(sh\).* To end it: sudo (kill -- -\d+)/;

/** The worker runs while the file `hold` exists. */
async function start(t, stepOptions, callOptions) {
  const project = new Project(t);
  project.write('work', 'echo start >>out; while [ -e hold ]; do sleep 0.1; done; echo end >>out; touch made');
  project.write('r.lua', `step('a', { ${stepOptions} }, function()
    require('process').sh { 'setpriv --reuid 65534 env -i sh work & wait', grace = '50ms', ${callOptions} }
  end)`);
  await project.sh('chmod 777 . work; touch hold');
  const run = project.start('sh', '-c', 'exec setpriv --bounding-set -kill "$0" run r.lua 2>messages', runbook);
  return [project, run];
}

for (const [name, option, code, lines] of [
  ['a retry', 'idempotent = true', 0, ['start', 'end', 'start', 'end']],
  ['a probe', `creates = 'made'`, 11, ['start', 'end']],
]) {
  test(`${name} waits for the processes of a command that timed out`, AS_ROOT, async (t) => {
    const [project, run] = await start(t, RETRY, `timeout = '2s', ${option}`);
    await waitUntil(() => RUNNING.test(project.read('messages')) || project.lines('out').length > 1, { process: run });
    await project.sh('rm hold');
    assert.equal((await run.ended).code, code, project.read('messages'));
    assert.deepEqual(project.lines('out'), lines);
    assert.doesNotMatch(project.read('messages'), /warning/);
  });
}

test('a stopped run names them, and the printed command ends them', AS_ROOT, async (t) => {
  const [project, run] = await start(t, '', 'idempotent = true');
  await waitUntil(() => project.read('out'), { process: run });
  run.child.kill();
  assert.equal((await run.ended).code, 143);
  assert.match(project.read('messages'), RUNNING);
  await project.sh(`bash -c '${RUNNING.exec(project.read('messages'))[1]}'; rm hold`);
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('out'), ['start', 'start', 'end']);
});
