// The actions of `runbook serve`: what they do, and when they must do nothing.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { exits, TOKEN } from '../cli/report_runs.mjs';
import { CONTINUE, killSession, serve, servedJob, startJob, status, writeJob } from './server.mjs';

const START = { action: 'run', recipe: 'job.lua' };
const HOLD = "sh 'echo x >>began; while [ -e job.lua ] && [ ! -e go ]; do sleep .05; done'";

async function startedInBrowser(t, source, fields = {}) {
  const project = new Project(t);
  writeJob(project, source);
  const server = await serve(project);
  const { run, body } = await server.submit({ ...START, ...fields });
  assert.ok(run, body);
  return { project, server, run };
}

test('a form plans and starts a run once, and a refused start shows its error', async (t) => {
  const project = new Project(t);
  project.write('out', 'old\n');
  writeJob(project, `local p = recipe { params = { n = param.integer { min = 1 }, key = param.secret {} } }
step('write', function() require('fs').write('out', p.n .. '\\n') end) gate 'go'`);
  const server = await serve(project);
  const form = { ...START, 'p.n': '2', 'p.key': TOKEN };
  assert.match((await server.post('command', form)).command, /^runbook run job.lua -p '?key=\.\.\.'? -p n=2$/);
  assert.match((await server.submit({ ...form, action: 'plan' })).html, /sgr-31">-old[^]*sgr-32">\+2/);
  assert.match((await server.submit({ ...form, 'p.n': '0' })).problems['p.n'], /at least 1/);
  assert.equal((await server.submit({ ...form, recipe: project.path('job.lua') })).status, 404);
  assert.equal(project.read('out'), 'old\n');
  const [first, second] = await Promise.all([1, 2].map(() => server.submit({ ...form, fresh: 'on', key: 'double click' })));
  assert.equal(first.run, second.run);
  await server.shows(first.run, /Resume…/);
  assert.match((await server.submit(form)).error, new RegExp(`error RB[^]*${first.run}`));
  assert.match((await server.get('page', { recipe: 'job.lua' })).html, /is unfinished/);
  assert.ok(!server.process.output.includes(TOKEN));
});

test('of concurrent resumes one acts, and stale repairs do nothing', async (t) => {
  const { project, server, run } = await servedJob(t, 1, "step('a', function() end) step('b', function() sh 'true' sh 'echo x >>tries; false' end)");
  const [resume, ...others] = await Promise.all(['resume', 'skip', 'mark', 'cancel'].map((action) => server.form(run, action, 2)));
  assert.match(resume.html, />keep<.*>a<.*>run<.*>b<.*without repeating its 1 completed/);
  assert.match((await server.submit({ ...resume.fields, action: 'plan-resume' })).html, /Plan: /);
  const outcomes = await Promise.all([1, 2, 3, 4].map(() => server.submit(resume.fields)));
  assert.deepEqual(outcomes.map((outcome) => outcome.status).sort(), [200, 409, 409, 409]);
  await waitUntil(async () => (await status(project)).state === 'failed');
  for (const { fields } of [resume, ...others, { fields: { ...others[2].fields, force: 'on' } }]) {
    assert.match((await server.submit({ ...fields, reason: 'x', as: 'done' })).error, /^error RB3802: the run has changed since this form was opened\nhint: .*open it again$/);
  }
  const current = await server.form(run, 'resume');
  project.write('job.lua', `${project.read('job.lua')} -- edited`);
  assert.match((await server.submit(current.fields)).error, /RB3802: the recipe or the checkout has changed/);
  assert.equal(project.lines('tries').length, 2);
  await server.act(run, 'cancel', '', { reason: 'giving up' });
  await server.shows(run, /Cancelled after[^]*giving up/);
});

test('an approval applies only to the question that was shown', async (t) => {
  const { project, server, run } = await servedJob(t, 10, "gate('go', { show = { 'one host' } })");
  const first = await server.form(run, 'approve', 1);
  writeJob(project, "gate('go', { show = { ('host\\n'):rep(9000) .. 'the last host' } })");
  await exits(project, 10, 'resume');
  assert.match((await server.submit(first.fields)).error, /RB3802/);
  const second = await server.form(run, 'approve', 1);
  assert.match(second.html, /the last host/);
  await server.act(run, 'deny', 1, { ...CONTINUE, reason: '--not=now' });
  await server.shows(run, /Failed after[^]*--not=now/);
  await waitUntil(async () => (await project.runbook('resume')).code === 10);
  assert.match((await server.submit(second.fields)).error, /RB3802/);
});

test('answers are literal text', async (t) => {
  const { project, server, run } = await servedJob(t, 10, `local a = ask('-who', { name = param.string {}, key = param.secret {} })
output { name = a.name, header = 'Bearer ' .. a.key }`);
  const skip = await server.form(run, 'skip', 1);
  assert.equal((await server.submit({ ...skip.fields, reason: 'x', result: '@job.lua' })).status, 422);
  await server.act(run, 'answer', 1, { ...CONTINUE, 'p.name': '@job.lua', 'p.key': TOKEN, reason: '[a,b]' });
  await server.shows(run, /Succeeded[^]*Bearer \[secret[^]*\[a,b\]/);
  assert.equal((await status(project)).outputs.name, '@job.lua');
});

test('an approval asks for missing secrets, or says why the run waits', async (t) => {
  const project = new Project(t, { KEY: TOKEN, OTHER: `${TOKEN}2` });
  const run = await startJob(project, 10, `recipe { params = { key = param.secret { env = 'KEY' } } }
secret('other', { env = 'OTHER' })
gate 'one' step('look', function() sh 'cat /proc/$PPID/cmdline >argv' end) gate 'two'`);
  project.env = { HOME: project.root, PATH: project.env.PATH };
  const server = await serve(project);
  const secrets = { ...CONTINUE, 's.key': TOKEN, 's.other': `${TOKEN}2` };
  const { fields, html } = await server.form(run, 'approve', 1);
  assert.match(html, /continue the run as <b>.+@.+name="s.key"[^]*name="s.other"/);
  assert.match((await server.submit({ ...fields, ...secrets, 's.key': 'mistyped' })).problems['s.key'], /not the value/);
  await server.act(run, 'approve', 1, secrets);
  await server.shows(run, /Resume…[^]*two <span class="muted">needs an approval/);
  assert.equal(project.read('argv'), 'runbook\0__web\0resume\0after-answer\0');
  await server.act(run, 'approve', 3, CONTINUE);
  await server.shows(run, /approved, waiting for a resume[^]*does not have the secret <b>key/);
  assert.ok((await server.submit((await server.form(run, 'resume')).fields)).problems['s.key']);
  await server.act(run, 'resume', '', secrets);
  await server.shows(run, /Succeeded/);
});

test('an approval continues with the profile, but not with an edited recipe', async (t) => {
  const project = new Project(t);
  project.write('key', TOKEN);
  project.write('runbook.yaml', 'version: 1\nprofiles: { prod: { web_continue: true, secrets: { key: { command: [cat, key] } } } }');
  const run = await startJob(project, 10, "recipe { params = { key = param.secret {} } } gate 'one' gate 'two' gate 'three'", '--profile', 'prod');
  const server = await serve(project);
  await server.act(run, 'approve', 1);
  await server.shows(run, /Resume…[^]*two <span class="muted">needs/);
  await project.sh('rm key');
  await server.act(run, 'approve', 2);
  await server.shows(run, /waiting for a resume[^]*refused[^]*error RB/);
  project.write('key', TOKEN);
  await exits(project, 10, 'resume');
  project.write('job.lua', `${project.read('job.lua')} -- edited`);
  await server.act(run, 'approve', 3, CONTINUE);
  await server.shows(run, /waiting for a resume[^]*job.lua has changed/);
});

test('a session survives the server, and is approved and cancelled while its journal grows', async (t) => {
  const { project, server, run } = await startedInBrowser(t, `each('all', { 'ask', 'work' }, { jobs = 2 }, function(item)
  if item == 'ask' then gate 'go' else for i = 1, 1200 do sleep('tick ' .. i, '100ms') end end
end)`);
  const [, step] = (await server.shows(run, /Approve…/)).match(/action=approve.*?step=(\d+)/);
  const forms = [await server.form(run, 'approve', step), await server.form(run, 'cancel')];
  server.process.child.kill('SIGKILL');
  await server.process.ended;
  const next = await serve(project, '--listen', new URL(server.base).port);
  await waitUntil(async () => (await next.form(run, 'cancel')).fields.head !== forms[1].fields.head);
  assert.match((await next.get('page', { state: 'waiting' })).html, /all\/ask\/go: needs an approval/);
  for (const { fields } of forms) assert.equal((await next.submit(fields)).status, 200);
  await next.shows(run, /Cancelled after/);
});

test('a killed run is interrupted, then unknown, and continues after a mark', async (t) => {
  const { project, server, run } = await startedInBrowser(t, `step('pay', function() ${HOLD} end)`);
  await waitUntil(() => project.exists('began'));
  await server.shows(run, /Running for/);
  await killSession(project);
  await server.shows(run, /Interrupted after/);
  assert.match((await server.get('page', { state: 'failed' })).html, /badge interrupted/);
  assert.match((await server.form(run, 'resume')).html, />unknown<.*>pay<.*the resume stops here, and you must mark the step/);
  await server.act(run, 'resume');
  await server.shows(run, /unknown outcome/);
  await server.act(run, 'mark', 1, { as: 'call-done', reason: 'seen in the ledger' });
  assert.doesNotMatch(await server.shows(run, /pay: marked a call as done, waiting for a resume/), /unknown outcome|No outcome|checks the outcome/);
  await server.act(run, 'resume');
  await server.shows(run, /Succeeded[^]*seen in the ledger/);
  assert.equal(project.lines('began').length, 1);
});
