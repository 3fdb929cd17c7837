// What an approver or an operator learns before a decision, and sees after it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { exits, TOKEN } from '../cli/report_runs.mjs';
import { CONTINUE, serve, servedJob, startJob, status, writeJob } from './server.mjs';

const rollout = (count) => `local hosts = {} for i = 1, ${count} do hosts[i] = 'web' .. i end
each('patch', hosts, function(host) if host == 'web4' then gate 'canaries' end end)
step('announce', function() end)`;
const listed = async (server, query) => [...(await server.get('page', query)).html.matchAll(/id="run-(.*?)"/g)].map(([, id]) => id);

test('a gate in a loop shows how much is left, and is not an error', async (t) => {
  const { project, server } = await servedJob(t, 0, rollout(2));
  const run = await startJob(project, 10, rollout(120));
  const { html } = await server.get('page', { run });
  assert.match(html, /3 ok, 2 waiting[^]*3\/120[^]*116 items not started/);
  assert.doesNotMatch(html, /RB1215|alert interrupted/);
  assert.match((await server.form(run, 'approve', 5)).html, /job.lua[^]*3 of 120 items done, 117 left[^]*Expected next: <b>announce<\/b> </);
  writeJob(project, rollout(130));
  for (const command of ['resume', 'status']) assert.match((await project.runbook(command)).output, /patch: 3 of 130 items done, 127 left/);
});

test('the pages of a first run and of its recipe list the steps of the source, and a question once', async (t) => {
  const { server, run } = await servedJob(t, 10, `recipe { needs = { sh = '*' } }
    gate('go', { show = { diff = '+added line' } }) step('tag', function() end) step('<push>', function() end)`);
  const { html } = await server.get('page', { run });
  assert.match(html, /Expected next: <b>tag<\/b>, <b>&lt;push&gt;<\/b> .*?from the source/);
  assert.equal(html.match(/added line/g).length, 1);
  assert.match((await server.get('page', { recipe: 'job.lua' })).html, /Expected steps[^]*<li>go<\/li><li>tag<\/li>[^]*<dd>any version</);
});

test('a server without the source takes the expected steps from the last successful run', async (t) => {
  const { project, server, run: first } = await servedJob(t, 0, "gate 'go' step('tag', function() end)", '--approve', 'go');
  const run = await startJob(project, 10, "gate 'go' step('tag', function() end)");
  await project.sh('rm job.lua');
  await server.shows(run, new RegExp(`Expected next: <b>tag</b> .*?last successful run, ${first}`));
});

test('the checks of batches are not counted as items', async (t) => {
  const { server, run } = await servedJob(t, 10, `each('patch', { 'a', 'b', 'c', 'd', 'e' },
    { batches = { 2 }, check = function() gate 'go on' end }, function() end)`);
  await server.shows(run, /2 of 5 items done, 3 left[^]*Latest batch \(1\): a, b/);
});

test('diffs are coloured in the browser, the card and the prompt, and lists are not', async (t) => {
  const { project, server, run } = await servedJob(t, 10,
    String.raw`gate('approve it', { show = { diff = '-old\n+<new>\n - kept', hosts = { 'web1' }, patch = '@@ -1 +0 @@\n-gone' } })`);
  const { html } = await server.form(run, 'approve', 1);
  assert.match(html, />Approve it</);
  assert.deepEqual([...html.matchAll(/sgr-(3\d)">(.*?)</g)].map(([, code, text]) => code + text), ['31-old', '32+&lt;new&gt;', '31-gone']);
  const card = (await project.runbook('resume', '--color', 'always')).output;
  assert.match(card, /\[31m *-old/);
  assert.doesNotMatch(card, /\[31m *- /);
  for (const output of ['plain', null]) {
    const terminal = new TerminalRun(project, ['resume', '--color', 'always'], output);
    await terminal.expect('[a]pprove');
    assert.match(terminal.tmux('capture-pane', '-p', '-e'), /\[31m *-old/);
    terminal.press('x', 'Enter');
    await terminal.expect('exit 10.');
  }
});

test('a run that a failure has cancelled is listed as failed, with its error', async (t) => {
  const source = "step('back up', function() fail 'disk full' end)";
  const { project, server, run } = await servedJob(t, 1, source, '--cancel-on-failure');
  await exits(project, 0, 'cancel', await startJob(project, 1, source), '--reason', 'not today');
  assert.deepEqual(await listed(server, { state: 'failed' }), [run]);
  assert.match((await server.get('page')).html, /not today[^]*back up: disk full/);
});

test('runs are told apart and found by their inputs, which New run fills in', async (t) => {
  const project = new Project(t);
  project.write('runbook.yaml', 'version: 1\nprofiles: { test_1: {}, prod_1: { params: { zone: eu } } }');
  const source = `recipe { params = { dry = param.boolean { default = false }, version = param.string {}, key = param.secret {},
    zone = param.string { default = 'us' }, tags = param.list {}, pause = param.duration {}, note = param.string {} } }
    each('host', { 'a', 'b' }, { limit = true }, function() end) output { url = 'https://shop.test/' } finally(function() end)`;
  const given = ['version=1.4.0', `key=${TOKEN}`, 'tags=x,y', 'pause=90s', 'note=two\nlines'].flatMap((value) => ['-p', value]);
  const other = await startJob(project, 0, source, '--profile', 'test_1', ...given);
  const run = await startJob(project, 0, source, '--profile', 'prod_1', '--limit', 'b', ...given);
  const server = await serve(project);
  for (const [q, runs] of [['ob.l', [run, other]], ['PROD_ 1.4', [run]], [other.slice(3), [other]], ['dry=false', [run, other]], ['dry=true', []], ['key=', []]]) {
    assert.deepEqual(await listed(server, { q }), runs, q);
  }
  const { html } = await server.get('page', { run });
  assert.match(html, /prod_1.*version=1.4.0.*href="https:\/\/shop.test\/"[^]*runbook logs \S+ host\/b/);
  const form = (await server.get('page', html.match(/href="\?([^"]*)">New run/)[1].replaceAll('&amp;', '&'))).html;
  const filled = [...form.matchAll(/<input [^>]*name="(p\.\w+|limit)"[^>]* value="(.*?)"/g)].map(([, name, value]) => [name, value]);
  assert.deepEqual(Object.fromEntries(filled), { 'p.version': '1.4.0', 'p.tags': '[&quot;x&quot;,&quot;y&quot;]', 'p.pause': '90s', limit: 'b' });
  assert.match(form, /value of note could not be filled in/);
});

test('shipped recipes are folded, and web.recipes restricts what can be started', async (t) => {
  const project = new Project(t);
  for (const name of ['db/copy.lua', 'purge.lua', '.usr/share/runbook/recipes/a.lua', '.usr/share/runbook/recipes/b.lua']) {
    project.write(name, "step('a', function() require('fs').write('a', '') end)");
  }
  await project.sh(`mkdir .usr/bin; cp '${runbook}' .usr/bin/runbook`);
  project.program = project.path('.usr/bin/runbook');
  const server = await serve(project);
  const offered = async (query) => [...(await server.get('page', { view: 'recipes', ...query })).html.matchAll(/\?recipe=(.*?)"/g)]
    .map(([, name]) => decodeURIComponent(name));
  const shipped = 'recipes/a.lua';
  assert.deepEqual(await offered(), ['db/copy.lua', 'purge.lua']);
  assert.equal((await server.get('page', { recipe: shipped })).status, 200);
  project.write('runbook.yaml', "version: 1\nweb: { recipes: ['db/*', recipes/b.lua] }");
  assert.deepEqual(await offered({ installed: 1 }), ['db/copy.lua', 'recipes/b.lua']);
  assert.equal((await server.get('page', { recipe: shipped })).status, 404);
  for (const action of ['plan', 'run']) assert.equal((await server.submit({ action, recipe: 'purge.lua' })).status, 404);
  assert.match((await server.submit({ action: 'plan', recipe: 'db/copy.lua' })).html, /^<pre class="plan"><b>Plan: /);
});

test('a skip replaces the error, and can resume the run', async (t) => {
  const { server, run } = await servedJob(t, 1, `step('outer', function() step('a', function() fail 'broken' end) end)
step('b', function() fail 'also broken' end)
fail 'at the end'`);
  await server.act(run, 'skip', 2, { reason: 'by hand' });
  assert.doesNotMatch(await server.shows(run, /outer\/a: skipped, waiting for a resume/), /alert failed|runbook skip|Failed after/);
  assert.match((await server.get('page')).html, /skipped, waiting for a resume/);
  await server.act(run, 'resume');
  assert.doesNotMatch(await server.shows(run, /Failed after[^]*also broken/), /waiting for a resume/);
  assert.match((await server.form(run, 'skip', 3)).html, /Then resume the run/);
  await server.act(run, 'skip', 3, { ...CONTINUE, reason: 'by hand' });
  await server.shows(run, /at the end[^]*<code>job.lua:4/);
});

test('a tolerated failure is not listed among the steps that are kept', async (t) => {
  const { server, run } = await servedJob(t, 1, `each('host', { 'a', 'b' }, { max_failures = 1 }, function(host)
    if host == 'b' then step('inner', function() fail 'down' end) end
  end)`);
  assert.match((await server.form(run, 'resume')).html, /1 step will not run again.*host\/b.*only if you retry/);
});

test('Stop leaves a run that can be resumed', async (t) => {
  const project = new Project(t);
  writeJob(project, `each('host', { 1, 2, 3 }, { idempotent = true }, function()
    sh 'touch began; while [ -e job.lua ] && [ ! -e go ]; do sleep .05; done'
  end)`);
  const server = await serve(project);
  const { run } = await server.submit({ action: 'run', recipe: 'job.lua' });
  await waitUntil(() => project.exists('began'));
  await server.shows(run, /Stop…[^]*0 of 3 items done/);
  assert.equal((await server.post('command', (await server.form(run, 'stop')).fields)).command, `runbook stop ${run}`);
  await server.act(run, 'stop', '', { now: 'on' });
  assert.equal((await status(project)).state, 'interrupted');
  assert.equal((await server.get('form', { run, action: 'stop' })).status, 409);
  project.write('go', '');
  await server.act(run, 'resume');
  await server.shows(run, /Succeeded/);
});

test('a loop that Stop has ended early is not shown as done, and the message names no key or flag', async (t) => {
  const project = new Project(t);
  writeJob(project, "each('host', { 1, 2, 3 }, function() sh 'touch began; while [ -e job.lua ] && [ ! -e go ]; do sleep .05; done' end)");
  const session = project.start(runbook, 'run', 'job.lua');
  await waitUntil(() => project.exists('began'), { process: session });
  const { run } = await status(project);
  const server = await serve(project);
  const stopping = server.act(run, 'stop');
  await waitUntil(() => session.output.includes('stopping after'), { process: session });
  project.write('go', '');
  const { body } = await stopping;
  assert.match(body, /has stopped/);
  assert.doesNotMatch(body, /Ctrl-C|--now|Next:|runbook resume/);
  const [group] = /<a class="step" href="[^"]*" aria-expanded.*?<\/a>/.exec(await server.shows(run, /2 items not started/));
  assert.match(group, /pending.*1\/3/);
});
