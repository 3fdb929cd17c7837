// When an answer in the web UI continues its run, and when it is only recorded.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { exits } from '../cli/report_runs.mjs';
import { CONTINUE, serve, servedJob, serveTeam, startJob, status, writeJob } from './server.mjs';

const DEPLOY = "gate 'go' step('deploy', function() sh 'echo \"to $AWS_PROFILE\" >>done' end)";

test('a run from the command line continues only for an operator who asks, or if its profile opts in', async (t) => {
  const project = new Project(t);
  const as = await serveTeam(project, '--operators', 'ada');
  project.write('runbook.yaml', `${project.read('runbook.yaml')}profiles: { prod: { web_continue: true } }`);
  const first = await startJob(project, 10, DEPLOY);
  assert.equal((await as('ada').form(first, 'approve', 1)).fields.continue, undefined);
  assert.match(await as('bob').onlyRecords(first, 'approve', 1), /outside this server[^]*Ask \S+, or[^]*runbook resume/);
  await exits(project, 0, 'cancel', first);

  const second = await startJob(project, 10, DEPLOY);
  await as('ada').act(second, 'approve', 1, CONTINUE);
  await as('ada').shows(second, /Succeeded/);
  const third = await startJob(project, 10, DEPLOY, '--profile', 'prod');
  await as('bob').act(third, 'approve', 1);
  await as('bob').shows(third, /Succeeded/);
  assert.equal(project.lines('done').length, 2);
});

test('any approver continues a run from the web UI, until it is resumed on the command line', async (t) => {
  const project = new Project(t);
  writeJob(project, "gate 'one' gate 'two' gate 'three'");
  const as = await serveTeam(project, '--operators', 'ada');
  const { run } = await as('ada').submit({ action: 'run', recipe: 'job.lua' });
  for (const [index, gate] of ['one', 'two', 'three'].entries()) {
    await as('ada').shows(run, new RegExp(`Resume…[^]*${gate} <span class="muted">needs`));
    if (gate !== 'three') await as('bob').act(run, 'approve', index + 1);
  }
  await waitUntil(async () => (await project.runbook('resume')).code === 10);
  await as('bob').onlyRecords(run, 'approve', 3);
});

test("an approval does not move a run to the server's environment", async (t) => {
  const project = new Project(t, { AWS_PROFILE: 'prod' });
  const server = await serve(project);
  project.env.AWS_PROFILE = 'staging';
  const run = await startJob(project, 10, DEPLOY);
  const difference = /AWS_PROFILE was \S*staging\S* and is now \S*prod/;
  assert.match(await server.onlyRecords(run, 'approve', 1), difference);
  await server.shows(run, difference);
  assert.match((await server.form(run, 'resume')).html, difference);
  await exits(project, 0, 'resume');
  assert.deepEqual(project.lines('done'), ['to staging']);
});

test("an approval does not give a parameter the server's value", async (t) => {
  const project = new Project(t, { COUNT: '700' });
  const server = await serve(project);
  project.env.COUNT = '84';
  const run = await startJob(project, 10, `recipe { params = { count = param.integer { env = 'COUNT', may_change = true } } } ${DEPLOY}`);
  await server.act(run, 'approve', 1, CONTINUE);
  assert.match(await server.shows(run, /Succeeded|waiting for a resume/), /RB1231.*count.*84.*700/);
  assert.deepEqual(project.lines('done'), []);
});

for (const [action, question, typed] of [['approve', "gate 'go'"], ['deny', "gate 'go'"], ['answer', "ask('go', { n = param.integer {} })", { 'p.n': '1' }]]) {
  test(`${action} does not repeat the failed step of another item`, async (t) => {
    const { project, server, run } = await servedJob(t, 1, `each('region', { 'eu', 'us' }, { jobs = 2, keep_going = true }, function(r)
      if r == 'us' then ${question} end
      step('mail', function() sh('echo ' .. r .. ' >>sent; test ' .. r .. ' = us') end)
    end)`);
    const html = await server.onlyRecords(run, action, await server.waitingStep(run), typed);
    assert.deepEqual(html.match(/(?<=failed step &quot;)[\w/]+/g), ['region/eu/mail']);
    assert.deepEqual(project.lines('sent'), ['eu']);
  });
}

test('a failure in a called recipe prevents the continuation until it is marked; a caught failure never does', async (t) => {
  const project = new Project(t);
  project.write('child.lua', "step('mail', function() require('process').sh 'echo child >>sent; false' end)");
  const run = await startJob(project, 1, `parallel('all', {
    a = function() run_recipe 'child' end,
    b = function() pcall(step, 'optional', function() sh 'echo caught >>sent; false' end) gate 'go' end,
  }, { keep_going = true })`);
  const server = await serve(project);
  const step = await server.waitingStep(run);
  assert.deepEqual((await server.form(run, 'approve', step)).html.match(/(?<=failed step &quot;)[\w/]+/g), ['all/a/child/mail']);
  await exits(project, 0, 'mark', run, 'all/a/child/mail', 'done', '--reason', 'it was sent');
  await server.act(run, 'approve', step, CONTINUE);
  await server.shows(run, /Succeeded/);
  assert.deepEqual(project.lines('sent').sort(), ['caught', 'child']);
});

test('an approval keeps --until, and so does the resume that follows one', async (t) => {
  const { project, server, run } = await servedJob(t, 10, `gate 'one' gate 'two'
    for _, name in ipairs { 'make copy', 'drop' } do step(name, function() sh('echo ' .. name .. ' >>done') end) end`, '--until', 'make copy');
  assert.match((await server.form(run, 'approve', 1)).html, /continue the run.*--until.*make copy/);
  await server.act(run, 'approve', 1, CONTINUE);
  await server.shows(run, /Resume…[^]*two <span class="muted">needs/);
  await server.act(run, 'approve', 2);
  assert.match(await server.shows(run, /waiting for a resume/), /to run:.*?<code>runbook resume [^<]*--until[^<]*make copy/);
  await server.act(run, 'resume');
  await server.shows(run, /Interrupted after|Succeeded/);
  assert.deepEqual(project.lines('done'), ['make copy']);
  await server.act(run, 'resume');
  await server.shows(run, /Succeeded/);
});

test('an answer keeps --timeout and --cancel-on-failure', async (t) => {
  const { project, server, run } = await servedJob(t, 10, DEPLOY, '--timeout', '20m', '--cancel-on-failure');
  const { fields } = await server.form(run, 'deny', 1);
  assert.match((await server.post('command', { ...fields, ...CONTINUE })).command, /&& runbook resume .*--timeout=20m/);
  await server.act(run, 'deny', 1, CONTINUE);
  await server.shows(run, /Cancelled after/);
  assert.equal((await status(project)).state, 'cancelled');
});
