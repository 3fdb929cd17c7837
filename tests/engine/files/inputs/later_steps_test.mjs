// What a rerun means for the later steps and gates.
import assert from 'node:assert/strict';
import test from 'node:test';

import { TerminalRun } from '../../../support/terminal_run.mjs';
import { serve, status } from '../../web/server.mjs';
import { checkout, corrected } from './checkout.mjs';
import { applying } from './project.mjs';

const release = (kind = 'reads') => `step('build', function() change 'cp conf out' end)
step('version', function() return fs.exists 'db' end)
step('migrate', function() process.sh 'echo x >>db' end)
local diff = step('diff', function() return process.sh { 'echo "to $(cat out)"', ${kind} = true }.text end)
gate('go', { show = { diff = diff } })
step('deploy', function() change 'cp out live' end)`;
const STALE = /The output of \S*diff\S* is from before \S*build\S* ran again/;
const UPLOAD = `local PORT = '8080'
step('build', function() fs.write('out', PORT) end)
step('upload', function() process.sh 'cp out live' end)`;
const EDIT = 'sed -i s/8080/8081/ r.lua';

/** Passes the output through a file that is not compared, so that a rerun does not stop at its change. */
const unseen = (steps) => steps.replaceAll(/\bout\b/g, 'node_modules/out');
const FILES = { conf: 'old', 'node_modules/README': '' };

const waiting = async (t, steps = release()) => (await checkout(t, steps, FILES)).failAndCorrect({ conf: 'new' }, 10);

test('the command that applies the change refreshes what the gate shows', async (t) => {
  const project = await waiting(t);
  const output = await project.follow(10, applying(await project.exits(11, 'resume')));
  assert.match(output, /to new/);
  assert.doesNotMatch(output, /may be outdated/);
});

for (const kind of ['reads', 'idempotent']) {
  test(`a gate warns of output from before a rerun: ${kind}`, async (t) => {
    const project = await waiting(t, unseen(release(kind)));
    const output = await project.exits(10, 'resume', '--rerun', 'build');
    assert.match(output, STALE);
    assert.match(await project.exits(0, 'status'), STALE);
    await (await serve(project)).shows((await status(project)).run, STALE);
    const refreshed = await project.follow(10, /To refresh it:\s+(runbook .*)/.exec(output)[1]);
    assert.match(refreshed, /to new/);
    assert.doesNotMatch(refreshed, /may be outdated/);
  });
}

test("a gate's prompt and --approve also warn", async (t) => {
  const project = await waiting(t, unseen(release()));
  const terminal = new TerminalRun(project, ['resume', '--rerun', 'build']);
  await terminal.answer(STALE, 'x');
  await terminal.exits(10);
  assert.match(await project.exits(0, 'resume', '--approve', 'go'), STALE);
});

test('a retried item does not outdate the other items', async (t) => {
  const project = await checkout(t, `local r = each('l', { 'a', 'b' }, { jobs = 2 }, function(key)
    if key == 'a' then change ':' verify() end return 'host ' .. key end) gate('go', { show = r })`);
  await project.failAndCorrect({});
  assert.doesNotMatch(await project.exits(10, 'resume'), /may be outdated/);
});

test('the command for the steps that a rerun has kept works after the run has succeeded', async (t) => {
  const project = await corrected(t, unseen(UPLOAD), EDIT, FILES);
  const [, command] = /"upload" finished before "build" ran again.*(runbook .*)/.exec(await project.exits(0, 'resume', '--rerun', 'build'));
  assert.match(command, /--rerun upload +# repeats "upload"/);
  await project.follow(0, command);
  assert.equal(project.read('live'), '8081');
});

test('a harmless edit gets no advice, unless another file has changed too', async (t) => {
  const project = await corrected(t, UPLOAD, 'echo -- >>r.lua; rm online');
  assert.doesNotMatch(await project.exits(1, 'resume', '--dry-run'), /--rerun/);
  assert.doesNotMatch(await project.exits(1, 'resume'), /--rerun/);
  project.write('conf', 'new');
  assert.match(await project.exits(1, 'resume'), /name each one: .*--rerun STEP/);
});

test("the run's own edits are not reported with an edit of the recipe", async (t) => {
  const project = await corrected(t, "step('s', function() change 'echo own >conf' end)", 'echo -- >>r.lua; rm online');
  assert.doesNotMatch(await project.exits(1, 'resume'), /uncommitted/);
  await project.sh('git checkout -q conf');
  assert.match(await project.exits(11, 'resume'), /conf was deleted or reverted/);
});

test('a step that prepares the repeated one can be repeated with it', async (t) => {
  const project = await corrected(t, `step('clean', function() change 'rm -f out' end)
    step('build', function() change 'test -e out || cp conf out' end) step('upload', function() change 'cp out live' end)`);
  const report = await project.exits(11, 'resume');
  assert.match(report, /"clean" precedes the outdated work/);
  await project.applyChange(report);
  assert.equal(project.read('live'), 'new');
});
