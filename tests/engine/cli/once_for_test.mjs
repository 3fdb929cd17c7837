// run --once-for: one run of a recipe for each value.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NightlyProject, night, nightlyRecipe } from './nightly_project.mjs';

const runs = async (project) => JSON.parse((await project.exits(0, 'runs', '-o', 'json')).stdout);

test('a successful run is named and not repeated, whatever the flags are', async (t) => {
  const project = new NightlyProject(t);
  const day = "-o'clock <é>";
  const args = ['run', 'nightly.lua', '--profile', 'prod', '-p', `day=${day}`, `--once-for=${day}`];
  const first = await project.exits(0, ...args);
  const [run] = await runs(project);
  assert.equal(run.once_for, day);
  assert.ok((await project.exits(0, 'runs')).stdout.includes(`nightly.lua  for ${day}`));
  for (const flags of [[], ['--continue'], ['--fresh']]) {
    const again = await project.exits(0, ...args, ...flags);
    assert.ok(again.output.includes(`Nothing to do: run ${run.run} of nightly.lua for ${day} succeeded`), again.output);
    assert.equal(again.stdout, first.stdout);
  }
  const events = (await project.exits(0, ...args, '-o', 'json')).stdout.trim().split('\n').map((line) => JSON.parse(line));
  assert.ok(events.length >= 2 && events.every((event) => event.run === run.run));
  assert.match((await project.exits(0, ...args, '--dry-run', '--exit-code')).output, /Nothing to do/);
  JSON.parse((await project.exits(0, ...args, '--dry-run', '-o', 'json')).stdout);
  assert.equal(project.lines('sent').length, 1);
  project.expect('succeeded');
  project.write('other.lua', nightlyRecipe());
  await project.exits(0, 'run', 'other.lua', `--once-for=${day}`);
  assert.equal(project.lines('sent').length, 2);
});

test('a run with another profile or other parameters does not count as done', async (t) => {
  const project = new NightlyProject(t);
  await project.exits(0, 'run', 'nightly.lua', '--once-for', 'a', '--profile', 'staging');
  assert.match((await project.exits(12, ...night('a'))).output, /for a was started with --profile staging/);
  const other = await project.exits(12, 'run', 'nightly.lua', '--once-for', 'a', '--profile', 'staging', '-p', 'day=b');
  assert.match(other.output, /succeeded with different parameters/);
  for (const value of ['', ' ', 'a\nb', 'x'.repeat(300)]) await project.exits(2, 'run', 'nightly.lua', '--once-for', value);
  assert.deepEqual(project.lines('sent'), ['none']);
});

test('an unfinished run is resumed, and never replaced', async (t) => {
  const project = new NightlyProject(t);
  project.write('broken', '');
  for (const flags of [[], [], ['--continue'], ['--fresh']]) await project.exits(1, ...night('a', ...flags));
  await project.exits(12, 'run', 'nightly.lua', '--profile', 'prod', '--once-for', 'a', '-p', 'day=b', '--continue');
  await project.sh('rm broken');
  await project.exits(0, ...night('a', '--dry-run'));
  assert.match((await project.exits(0, ...night('a'))).output, /Resuming run .* for a\./);
  assert.deepEqual((await runs(project)).map((run) => run.state), ['ok']);
});

test('a cancelled or undone run needs --fresh', async (t) => {
  const project = new NightlyProject(t);
  project.write('nightly.lua', nightlyRecipe('undo = function() end'));
  project.write('broken', '');
  await project.exits(1, ...night('a', '--cancel-on-failure'));
  await project.sh('rm broken');
  for (const flags of [[], ['--continue'], ['--dry-run']]) {
    assert.match((await project.exits(12, ...night('a', ...flags))).output, /RB0123[^]*for a was cancelled[^]*--fresh/);
  }
  assert.match(project.expect('failed', 'blocked', 'blocked')[1].next[0], /--fresh/);
  await project.exits(0, ...night('a', '--fresh'));
  assert.match((await project.exits(0, ...night('a'))).output, /Nothing to do/);
  await project.exits(0, 'undo', '@last', '--yes');
  assert.match((await project.exits(12, ...night('a'))).output, /for a was undone/);
  assert.deepEqual(project.lines('sent'), ['a']);
});

test("an earlier value's run blocks, and --continue does not take it for this value's", async (t) => {
  const project = new NightlyProject(t);
  const args = (value, ...more) => ['run', 'nightly.lua', '--profile', 'prod', '--once-for', value, ...more];
  project.write('broken', '');
  await project.exits(1, ...args('a'));
  assert.match((await project.exits(12, ...args('b'))).output, /runbook resume [^]*--fresh .*--once-for b/);
  const [failed, blocked] = project.expect('failed', 'blocked');
  assert.deepEqual([blocked.once_for, blocked.next[0]], ['b', `runbook resume ${failed.run}`]);
  await project.exits(1, ...args('b', '--continue'));
  const [old, fresh] = project.expect('failed', 'failed');
  assert.deepEqual([old.once_for, old.state, old.next], ['a', 'cancelled', [`runbook status ${failed.run}`]]);
  assert.deepEqual([fresh.once_for, fresh.state], ['b', 'failed']);
  await project.sh('rm broken');
  assert.match((await project.exits(0, ...args('c', '--continue', '--dry-run'))).output, /would be finished first/);
  await project.exits(0, ...args('c', '--continue'));
  assert.deepEqual((await runs(project)).map((run) => `${run.once_for} ${run.state}`), ['c ok', 'b ok', 'a cancelled']);
});

test('--continue keeps a run whose failed items can be retried', async (t) => {
  const project = new NightlyProject(t);
  project.write('nightly.lua', `recipe { params = { day = param.string {} } }
each('hosts', { 'a', 'b' }, { max_failures = 1 }, function(host)
  require('process').run { 'sh', '-c', '[ $0 = a ] || { echo private output; exit 1; }', host, idempotent = true }
end)`);
  await project.exits(1, ...night('1', '--continue'));
  assert.match((await project.exits(1, ...night('2', '--continue'))).output, /new run was not started[^]*--retry-failed/);
  await project.exits(1, 'run', 'nightly.lua', '-p', 'day=3', '--continue');
  const [, blocked] = project.expect('failed', 'blocked', 'blocked');
  assert.match(blocked.cause, /^1 item failed.*; hosts\/b: .*status 1/);
  assert.match(blocked.next[0], /--retry-failed/);
  assert.doesNotMatch(project.read('messages'), /private output/);
  assert.deepEqual((await runs(project)).map((run) => run.state), ['failed']);
});

test('simultaneous starts make one run', async (t) => {
  const project = new NightlyProject(t);
  await project.exits(0, ...night('first'));
  for (const [day, flags] of [['a', []], ['b', ['--fresh']], ['c', ['--continue']]]) {
    const ended = await Promise.all(Array.from({ length: 6 }, () => project.runbook(...night(day, ...flags))));
    for (const { code, output } of ended) assert.ok(code === 0 || code === 20, output);
  }
  assert.deepEqual(project.lines('sent'), ['first', 'a', 'b', 'c']);
  assert.equal((await runs(project)).length, 4);
});

test('a pruned run still counts', async (t) => {
  const project = new NightlyProject(t);
  await project.exits(0, ...night('a'));
  project.write('broken', '');
  await project.exits(1, ...night('b', '--cancel-on-failure'));
  await project.sh('rm broken');
  await project.exits(0, ...night('c'));
  await project.exits(0, 'prune', '--keep', '1', '--yes');
  assert.equal((await runs(project)).length, 1);
  assert.match((await project.exits(0, ...night('a'))).output, /for a succeeded .*has been pruned/);
  await project.exits(12, ...night('b'));
  await project.exits(0, ...night('b', '--fresh'));
  assert.deepEqual(project.lines('sent'), ['a', 'c', 'b']);
});
