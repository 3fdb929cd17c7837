// The CI job that a session records, and where it is shown.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { serve } from '../web/server.mjs';
import { GITHUB_JOB, Repository } from '../cli/checkouts.mjs';

const JOB_URL = 'https://github.example/acme/shop/actions/runs/77123';
const JOB_TEXT = `GitHub Actions job 77123, started by carol (${JOB_URL})`;
const status = async (project) => JSON.parse((await project.runbook('status', '-o', 'json')).stdout);

test('status, notifications, the summary, an approval and the web UI name the job', async (t) => {
  const repo = new Repository(t, "gate 'go'");
  const messages = [];
  const slack = createServer(async (request, response) => {
    messages.push(await json(request));
    response.end();
  }).listen(0, '127.0.0.1');
  await once(slack, 'listening');
  t.after(() => slack.close());
  repo.env.SLACK_URL = `http://127.0.0.1:${slack.address().port}/hook`;
  const notify = [{ command: ['tee', repo.outside.path('json')] }, { webhook: { env: 'SLACK_URL' }, format: 'slack' }];
  await repo.commit({ 'runbook.yaml': JSON.stringify({ version: 1, web: { url: 'https://ops.example/' }, profiles: { n: { notify } } }) });
  const job = await repo.checkout({ ...GITHUB_JOB, GITHUB_STEP_SUMMARY: repo.outside.path('summary') });
  await job.exits(10, 'run', 'r.lua', '--profile', 'n', '--once-for', '77123');

  const expected = { system: 'GitHub Actions', id: '77123', actor: 'carol', url: JOB_URL };
  const { run, ci } = await status(job);
  assert.deepEqual([ci, JSON.parse(repo.outside.read('json')).ci], [expected, expected]);
  assert.ok(messages[0].text.includes(`CI: ${JOB_TEXT}`));
  assert.ok(repo.outside.read('summary').includes(`- Started by \`carol\`\n- Job: <${JOB_URL}>\n- Run: <https://ops.example/?run=${run}>`));
  assert.ok((await repo.exits(0, 'show', run)).includes(JOB_TEXT));
  assert.ok((await repo.exits(0, 'approve', run, 'go')).includes(`Or re-run ${JOB_TEXT}`));
  const { html } = await (await serve(repo)).get('page', { run });
  assert.match(html, new RegExp(`Use Resume[^]*Job to re-run: <a href="${JOB_URL}"`));

  const rerun = await repo.checkout({ ...GITHUB_JOB, GITHUB_TRIGGERING_ACTOR: 'dependabot[bot]', GITHUB_STEP_SUMMARY: repo.outside.path('again') });
  assert.doesNotMatch(await rerun.exits(0, 'run', 'r.lua', '--profile', 'n', '--once-for', '77123'), /warning/);
  assert.equal((await status(rerun)).ci.actor, 'dependabot[bot]');
  assert.match(await rerun.exits(0, 'report', run, '--format', 'markdown'), /started by carol[^]*started by dependabot/);
  await rerun.exits(0, 'run', 'r.lua', '--profile', 'n', '--once-for', '77123');
  assert.match(repo.outside.read('again'), /Nothing to do/);
});

const GITLAB_JOB = { GITLAB_CI: 'true', GITLAB_USER_LOGIN: 'dave', CI_JOB_ID: '9' };
const gitlab = (url) => ({ system: 'GitLab CI', id: '9', actor: 'dave', url });

for (const [name, env, expected] of [
  ['GitLab', { ...GITLAB_JOB, CI_JOB_URL: 'https://gitlab.example/a/-/jobs/9' }, gitlab('https://gitlab.example/a/-/jobs/9')],
  ['a URL that is not a web address', { ...GITLAB_JOB, CI_JOB_URL: 'javascript:alert(1)' }, gitlab(null)],
  ['a URL with a password', { ...GITLAB_JOB, CI_JOB_URL: 'https://a:hunter2@gitlab.example/' }, gitlab(null)],
  ['missing variables', { GITHUB_ACTIONS: 'true' }, { system: 'GitHub Actions', id: null, actor: null, url: null }],
  ['another CI system', { CI: 'true', GITHUB_ACTOR: 'carol' }, undefined],
]) {
  test(`the recorded job for ${name}`, async (t) => {
    const project = new Project(t, env);
    project.write('r.lua', "step('a', function() end)");
    await project.exits(0, 'run', 'r.lua');
    assert.deepEqual((await status(project)).ci, expected);
  });
}
