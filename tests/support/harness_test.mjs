// The wait, the random generator and the environment that all Node.js tests rely on.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { start } from './processes.mjs';
import { Project, runbook } from './project.mjs';
import { Random } from './random.mjs';
import { effect } from './traps.mjs';
import { waitUntil } from './wait.mjs';

const failedCheck = (message) => ({ name: 'AssertionError', message });

test('a payment that is killed at a trap is not repeated', async (t) => {
  const project = new Project(t);
  project.install('pay', effect(project.root));
  project.write('r.lua', `step('pay', function() require('process').run { 'pay' } end)`);
  const session = project.start(runbook, 'run', 'r.lua');
  await waitUntil(() => project.exists('held'), { process: session });
  session.child.kill('SIGKILL');
  await session.ended;
  await project.exits(11, 'resume');
  assert.deepEqual(project.lines('ledger'), ['done']);
});

test('a timeout fails with the condition and the output of the processes', async (t) => {
  const project = new Project(t);
  await project.sh('echo $((6 * 7))');
  await project.serve(['sh', '-c', 'echo $((7 * 8)) >&2; exec sleep 600'], ({ output }) => output);
  await assert.rejects(
    waitUntil(() => project.exists('never'), { seconds: 0 }),
    failedCheck(/timed out .*'never'[^]*\(ended with 0\)\n42\n.*\(running\)\n56/),
  );
});

test('a wait sees the last output of its process, and fails once that has ended', async (t) => {
  const process = new Project(t).start('sh', '-c', 'echo done; exit 3');
  assert.equal(await waitUntil(() => process.output, { process }), 'done\n');
  await assert.rejects(waitUntil(() => false, { process }), failedCheck(/the process ended[^]*\(ended with 3\)\ndone/));
});

test('a wait retries only the given class of errors, and shows the last one', async () => {
  const parse = () => JSON.parse('{');
  await assert.rejects(waitUntil(parse, { retryOn: RangeError }), SyntaxError);
  await assert.rejects(waitUntil(parse, { retryOn: SyntaxError, seconds: 0 }), failedCheck(/timed out.*\n.*JSON/));
});

test('a server that does not start is not a failed check', async (t) => {
  await assert.rejects(new Project(t).serve(['false'], () => false), { name: 'Error', message: /did not start:\n.*ended with 1/ });
});

test("a program does not inherit the caller's environment", async (t) => {
  process.env.AWS_PROFILE = 'production';
  assert.doesNotMatch(await new Project(t).sh('env'), /AWS_PROFILE/);
  assert.throws(() => start(['env'], {}), /explicit environment/);
});

test('a project stops its processes, even if a cleanup fails', async () => {
  let endTest;
  const project = new Project({ after: (hook) => (endTest = hook) });
  const process = project.start('sleep', '600');
  project.defer(() => assert.fail('the cleanup failed'));
  await assert.rejects(endTest(), /the cleanup failed/);
  assert.equal((await process.ended).signal, 'SIGKILL');
  assert.ok(!project.exists('.'));
});

test('random choices depend only on the key', () => {
  const items = [...'abcdefghij'];
  const order = (...key) => new Random(...key).sample(items);
  assert.deepEqual(order(1, 'kills'), order(1, 'kills'));
  assert.notDeepEqual(order(1, 'kills'), order(2, 'kills'));
  assert.deepEqual(order(1, 'kills').sort(), items);
});
