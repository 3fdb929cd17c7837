// Which runs `runbook prune` removes and keeps, and the migration of formats 1 and 2.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { test } from 'node:test';
import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { JOB, PruneProject } from './prune_project.mjs';

async function withJobs(t, ...tags) {
  const project = new PruneProject(t);
  project.write('job.lua', JOB);
  const runs = [];
  for (const tag of tags) runs.push(await project.run(0, 'job.lua', '-p', `tag=${tag}`));
  return [project, ...runs];
}

test('removes runs with their files and blobs, and keeps shared blobs', async (t) => {
  const [project, first, second, last] = await withJobs(t, 'old', 'shared', 'shared');
  assert.match(await project.exits(2, 'prune'), /needs --older, --keep or both[^]*--dry-run/);
  for (const bad of ['--keep=-1', '--keep=1.5', '--keep=1e99', '--older=30']) await project.exits(2, 'prune', bad);
  for (const recipe of ['', 'jbo']) await project.exits(2, 'prune', '--keep', '0', '--recipe', recipe);
  assert.deepEqual((await project.prune('--older', '1h', '--keep', '0')).removed, []);
  assert.deepEqual((await project.prune('--older', '1ms', '--keep', '2', '--dry-run')).removed, [first]);
  assert.equal((await project.prune('--keep', '0', '--keep-secrets')).why[first], 'secrets');
  assert.match(await project.exits(0, 'prune', '--keep', '0', '--dry-run'), /\(has undo\) {2}\(has secrets\)[^]*Would remove 2 runs/);
  assert.equal(project.directories().length, 3);
  assert.ok(project.storeContains('CONTENT-old'));

  project.write('outside/file', 'stays');
  fs.symlinkSync(project.path('outside'), project.path(`.runbook/runs/${first}/link`));
  project.write('.runbook/runs/not-in-store/secrets.json', '{}');
  assert.match(await project.exits(0, 'prune', '--keep', '0'), /Removed 2 runs.*\n +2 {2}can no longer be undone[^]*Compacted/);
  assert.deepEqual(project.directories(), [last, 'not-in-store']);
  assert.equal(project.read('outside/file'), 'stays');
  assert.ok(!project.storeContains('CONTENT-old') && !project.storeContains('"tag":"old"'));
  assert.ok(project.storeContains('CONTENT-shared'));
  await project.exits(2, 'status', second);
  assert.equal((await project.prune('--keep', '0')).compaction, 'not_needed');
  await project.exits(0, 'doctor');
  fs.rmSync(project.path('job.lua'));
  await project.exits(0, 'undo', last, '--yes'); // from the recorded source
});

test('keeps the writers of current state, its history and all nonces', async (t) => {
  const project = new PruneProject(t);
  project.write('put.lua', `local p = recipe { params = { key = param.string {} } }
step('put', function() require('state').put(p.key, 'value') end)`);
  const put = (key) => project.run(0, 'put.lua', '-p', `key=${key}`);
  const [gone, replaced, current] = [await put('gone'), await put('a'), await put('a')];
  await project.exits(0, 'state', 'remove', 'gone');
  await put('b');
  project.execute(`INSERT INTO nonce VALUES (1, 'eth/x', 7, '${gone}', 3, 2, 'pay', '{}')`);
  const result = await project.prune('--keep', '0');
  assert.deepEqual(result.removed, [replaced, gone]);
  assert.equal(result.why[current], 'state');
  assert.match(await project.exits(2, 'state', 'gone'), /was removed/);
  assert.match(await project.exits(0, 'state', 'a', '--history'), new RegExp(`${current}[^]*${replaced}`));
  assert.deepEqual(project.query('SELECT run FROM nonce'), [[[gone]]]);
  await project.exits(0, 'doctor');
});

test('keeps unfinished runs, what unblocks their recipe, open calls and live services', async (t) => {
  const project = new PruneProject(t);
  project.write('wait.lua', "gate('go')");
  const waiting = await project.run(10, 'wait.lua');
  const [cancelled, superseding] = [await project.run(10, 'wait.lua', '--fresh'), await project.run(10, 'wait.lua', '--fresh')];
  for (const run of [cancelled, superseding]) await project.exits(0, 'cancel', run);

  project.write('kill.lua', "step('call', function() require('process').run { 'sh', '-c', 'touch begun; while [ -e begun ]; do sleep 0.05; done' } end)");
  const killed = project.start(runbook, 'run', 'kill.lua');
  await waitUntil(() => project.exists('begun'), { process: killed });
  killed.child.kill('SIGKILL');
  const open = (await killed.ended).output.match(/run=([\w-]+)/)[1];
  await project.exits(0, 'cancel', open);

  project.write('serve.lua', "step('up', function() require('service').start { 'sleep', '120', name = 's' } end)");
  const serving = await project.run(0, 'serve.lua');
  project.write('serve.lua', "step('up', function() end)");
  await project.run(0, 'serve.lua');
  const { why, removed } = await project.prune('--older', '1ms');
  await project.exits(0, 'services', 'stop', serving, 's');
  assert.deepEqual(removed, [cancelled]);
  assert.deepEqual([waiting, superseding, open, serving].map((run) => why[run]), ['unfinished', 'supersedes', 'open_call', 'service']);
  assert.deepEqual((await project.prune('--older', '1ms')).removed, [serving]);
  await project.exits(0, 'resume', waiting, '--approve', 'go');
});

test('counts per profile, and a pruned --once-for value is not run again', async (t) => {
  const project = new PruneProject(t);
  project.write('runbook.yaml', 'version: 1\nprofiles:\n  prod: {}\n  staging: {}\n');
  project.write('night.lua', "step('work', function() require('process').run { 'sh', '-c', 'echo x >> done' } end)");
  const night = (profile, value) => ['night.lua', '--profile', profile, '--once-for', value];
  const prod = await project.run(0, ...night('prod', '1'));
  const first = await project.run(0, ...night('staging', '2'));
  await project.run(0, ...night('staging', '3'));
  const result = await project.prune('--keep', '0');
  assert.deepEqual([result.removed, result.why[prod]], [[first], 'last_success']);
  project.execute('UPDATE pruned SET time = 0');
  await project.prune('--keep', '0');
  assert.match(await project.exits(0, 'run', ...night('staging', '2')), new RegExp(first));
  assert.equal(project.lines('done').length, 3);
});

test('removes a damaged run only on request', async (t) => {
  const [project, sound, damaged] = await withJobs(t, 'a', 'b');
  project.execute('DELETE FROM event WHERE id = (2 << 40) + 3');
  assert.deepEqual((await project.prune('--keep', '0')).why, { [damaged]: 'damaged', [sound]: 'last_success' });
  assert.deepEqual((await project.prune('--keep', '0', '--include-damaged')).removed, [damaged]);
  await project.exits(0, 'doctor');
});

test('does not compact while a run is executing; the next prune does', async (t) => {
  const [project, first] = await withJobs(t, 'old', 'new');
  project.write('slow.lua', `step('wait', function()
  require('process').run { 'sh', '-c', 'touch begun; until [ -e go ]; do sleep 0.05; done' }
end)`);
  const slow = project.start(runbook, 'run', 'slow.lua');
  await waitUntil(() => project.exists('begun'), { process: slow });
  const result = await project.prune('--keep', '1');
  project.write('go', '');
  assert.equal((await slow.ended).code, 0);
  assert.deepEqual([result.removed, result.compaction], [[first], 'skipped']);
  assert.equal((await project.prune('--keep', '1')).compaction, 'done');
  assert.ok(!project.storeContains('CONTENT-old'));
});

test('a run that starts during compaction waits for it, and succeeds', async (t) => {
  const [project, first] = await withJobs(t, 'old', 'new');
  project.copyRun(first, 60);
  const size = () => fs.statSync(project.path('.runbook/state.db')).size;
  const before = size();
  // Only the final checkpoint truncates the database. strace holds it there, with the write lock, until strace is killed.
  const hold = ['-P', project.path('.runbook/state.db'), '-e', 'trace=ftruncate', '-e', 'inject=ftruncate:delay_enter=600s:when=1'];
  const prune = project.start('strace', '--daemonize', ...hold, runbook, 'prune', '--keep', '1');
  await waitUntil(() => prune.output.includes('ftruncate('), { process: prune });
  const [, tracer] = /^TracerPid:\s+([1-9]\d*)/m.exec(fs.readFileSync(`/proc/${prune.child.pid}/status`, 'utf8'));
  const blocked = project.start('strace', '--failed-only', '-e', 'trace=fcntl', runbook, 'run', 'job.lua', '-p', 'tag=old');
  try {
    // Byte 120 of the WAL index is SQLite's write lock.
    await waitUntil(() => /F_WRLCK.*l_start=120,.*EAGAIN/.test(blocked.output), { process: blocked });
    assert.equal(size(), before);
  } finally {
    process.kill(Number(tracer), 'SIGKILL');
  }
  assert.equal((await blocked.ended).code, 0, blocked.output);
  assert.equal((await prune.ended).code, 0);
  assert.ok(size() < before && project.storeContains('CONTENT-old'));
  await project.exits(0, 'doctor');
});

for (const [format, file] of [[1, '../journal/fixtures/format_1.sql'], [2, 'fixtures/format_2.sql']]) {
  test(`a store of format ${format} is read as it is, and migrated by the first write`, async (t) => {
    const project = new PruneProject(t);
    fs.mkdirSync(project.path('.runbook'), { mode: 0o700 });
    project.execute(fs.readFileSync(new URL(file, import.meta.url)));
    const bytes = () => fs.readFileSync(project.path('.runbook/state.db'));
    const before = bytes();
    const listed = async () => JSON.parse(await project.exits(0, 'runs', '-o', 'json')).map(({ run, state }) => [run, state]);
    const runs = await listed();
    assert.equal((await project.prune('--keep', '0', '--dry-run')).removed.length, format - 1);
    assert.deepEqual(bytes(), before);
    await project.prune('--keep', '9');
    assert.deepEqual(project.query('PRAGMA user_version'), [[[4]]]);
    assert.deepEqual(await listed(), runs);
    assert.equal((await project.prune('--keep', '0')).removed.length, format - 1);
    if (format === 2) {
      project.execute(`UPDATE run SET child_locks = '["db"]'`);
      assert.match(await project.exits(0, 'doctor'), /lock "site" is held[^]*lock "db" is held/);
    }
  });
}
