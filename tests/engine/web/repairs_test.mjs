// Marks, skips and cancels in the web UI, and what the pages show afterwards.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { exits, TOKEN } from '../cli/report_runs.mjs';
import { CONTINUE, killSession, serve, servedJob, startJob, status, writeJob } from './server.mjs';

const HOLD = "require('process').sh 'echo x >>began; while [ -e job.lua ]; do sleep .05; done'";
const verdicts = async (server, run, step) => (await server.form(run, 'mark', step)).html.match(/(?<=name="as" value=")[\w-]+/g);
const journal = (project) => exits(project, 0, 'show', '@last', '--output', 'json');

async function killedRun(t, source) {
  const project = new Project(t);
  writeJob(project, source);
  const server = await serve(project);
  const { run } = await server.submit({ action: 'run', recipe: 'job.lua' });
  await waitUntil(() => project.exists('began'));
  await killSession(project);
  return { project, server, run, html: await server.shows(run, /Interrupted after/) };
}

/** Returns a failed run, and a server without its secret. */
async function runWithSecret(t, cleanup) {
  const project = new Project(t);
  const source = `recipe { params = { key = param.secret {} } } ${cleanup} step('a', function() fail 'no' end)`;
  const run = await startJob(project, 1, source, '-p', `key=${TOKEN}`);
  return { project, run, server: await serve(project) };
}

for (const [action, as] of [['skip', ''], ['mark', 'done'], ['mark', 'failed']]) {
  test(`a killed run is resumed after ${action} ${as}, and its dead session does not grow`, async (t) => {
    const { project, server, run, html } = await killedRun(t, `pcall(step, 'pay', function() ${HOLD} end)`);
    await server.act(run, action, 1, { ...CONTINUE, as, reason: 'checked' });
    assert.notEqual((await status(project)).state, 'interrupted');
    const duration = (page) => /Session 1<\/b> (.*?)</.exec(page)[1];
    assert.equal(duration(await server.shows(run, /Succeeded/)), duration(html));
    assert.equal(project.lines('began').length, 1);
  });
}

test('a reason of only spaces is rejected', async (t) => {
  const { server, run } = await servedJob(t, 1, "step('a', function() fail 'no' end)");
  assert.equal((await server.submit({ ...(await server.form(run, 'skip', 1)).fields, reason: '  ' })).problems?.reason, 'Enter a reason.');
});

test('a result can be added to the mark of a call', async (t) => {
  const { project, server, run } = await killedRun(t, `output { version = step('read', function() return (${HOLD}).text end) }`);
  await server.act(run, 'mark', 1, { ...CONTINUE, as: 'call-done', reason: 'checked' });
  await server.shows(run, /Failed after/);
  assert.deepEqual(await verdicts(server, run, 1), ['call-done', 'not-done', 'done', 'failed']);
  await server.act(run, 'mark', 1, { ...CONTINUE, as: 'call-done', reason: 'checked', result: '{"text": "1.4"}' });
  await server.shows(run, /Succeeded/);
  assert.deepEqual([(await status(project)).outputs, project.lines('began').length], [{ version: '1.4' }, 1]);
});

test('a result can be added to the mark of a step', async (t) => {
  const { project, server, run } = await killedRun(t, `output { version = step('read', function() return ${HOLD} end).text }`);
  await server.act(run, 'mark', 1, { ...CONTINUE, as: 'done', reason: 'checked' });
  assert.match(await server.shows(run, /Failed after/), /read done --result JSON/);
  await server.act(run, 'mark', 1, { ...CONTINUE, as: 'done', reason: 'checked', result: '{"text": "1.4"}' });
  await server.shows(run, /Succeeded/);
  assert.deepEqual((await status(project)).outputs, { version: '1.4' });
});

for (const [action, as, offered] of [['mark', 'failed', ['not-done', 'done', 'failed']], ['mark', 'done', ['not-done', 'done']], ['skip', '', ['not-done', 'done', 'failed']]]) {
  test(`${action} ${as} can be withdrawn`, async (t) => {
    const { project, server, run } = await servedJob(t, 1, "step('a', function() assert(require('fs').exists 'fixed') sh 'echo x >>ran' end)");
    assert.deepEqual(await verdicts(server, run, 1), ['done', 'failed']);
    await server.act(run, action, 1, { as, reason: 'by mistake' });
    assert.match((await server.get('page', { run, step: 1 })).html, /Mark…/);
    assert.deepEqual(await verdicts(server, run, 1), offered);
    project.write('fixed', '');
    await server.act(run, 'mark', 1, { ...CONTINUE, as: 'not-done', reason: 'corrected' });
    await server.shows(run, /Succeeded[^]*marked as not done/);
    assert.equal(project.lines('ran').length, 1);
  });
}

test('a cancel without the secret that its handler needs changes nothing, also on the command line', async (t) => {
  const { project, server, run } = await runWithSecret(t, "finally(function() sh 'touch cleaned' end)");
  const before = await journal(project);
  const { fields } = await server.form(run, 'cancel');
  assert.match((await server.submit(fields)).problems?.['s.key'], /needs this secret/);
  assert.match((await project.runbook('cancel', run)).output, /RB0103/);
  assert.equal(await journal(project), before);
  assert.equal((await server.submit({ ...fields, 's.key': TOKEN })).status, 200);
  assert.doesNotMatch(await server.shows(run, /Cancelled after/), /No finally handler/);
  assert.ok(project.exists('cleaned'));
});

for (const [name, cleanup, typed] of [['has no handler', '', {}], ['is forced', 'finally(function() end)', { force: 'on' }]]) {
  test(`a cancel that ${name} needs no secret, and masks it in the reason`, async (t) => {
    const { project, server, run } = await runWithSecret(t, cleanup);
    await server.act(run, 'cancel', '', { ...typed, reason: `leaked ${TOKEN}` });
    assert.doesNotMatch(await server.shows(run, /Cancelled after[^]*leaked \[secret key\]/), /No finally handler/);
    assert.ok(!(await journal(project)).includes(TOKEN));
  });
}

test('a cancel says that a handler after the failed step does not run', async (t) => {
  const { project, server, run } = await servedJob(t, 1, "step('a', function() fail 'no' end) finally(function() sh 'touch cleaned' end)");
  assert.match((await server.form(run, 'cancel')).html, /Only the finally handlers that the run has reached/);
  await server.act(run, 'cancel');
  await server.shows(run, /Cancelled after[^]*No finally handler ran/);
  assert.ok(!project.exists('cleaned'));
});
