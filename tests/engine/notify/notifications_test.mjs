// Notifications of a profile: which events are sent, what they contain, and how they are delivered.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { test } from 'node:test';
import { NightlyProject, night } from '../cli/nightly_project.mjs';

const PROD = ['--profile', 'prod'];
const HOOK = 'T0ken-in-the-path';

/** Starts a webhook that responds with `statuses` in turn, and then with 200. */
async function webhook(t, ...statuses) {
  const bodies = [];
  const server = createServer(async (request, response) => {
    bodies.push(Buffer.concat(await request.toArray()).toString());
    response.writeHead(statuses.shift() ?? 200).end(request.url);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return { bodies, server, url: `http://127.0.0.1:${server.address().port}/services/${HOOK}` };
}

test('a failure names the run, step, cause and next command; resume reuses the profile', async (t) => {
  const project = new NightlyProject(t);
  project.write('broken', '');
  await project.exits(1, ...night('a'));
  const [{ id, time, run, next, code, ...message }] = project.expect('failed');
  assert.deepEqual(message, {
    v: 1, event: 'failed', summary: `nightly.lua (a) on ${hostname()} failed`, host: hostname(), directory: project.root,
    recipe: 'nightly.lua', profile: 'prod', once_for: 'a', limit: null, state: 'failed', step: 'prepare',
    cause: 'a command failed (exit status 3)', url: null, cluster: null,
  });
  assert.ok(id && Date.parse(time) && code.startsWith('RB'));
  assert.equal(next[0], `runbook resume ${run}`);
  await project.sh('rm broken');
  await project.exits(0, 'resume', run);
  assert.equal(project.expect('succeeded')[0].run, run);
});

test('waits, timeouts, a running rival and a termination are events', async (t) => {
  const project = new NightlyProject(t);
  project.write('gate.lua', "gate('go live', { text = 'Switch the DNS?' })");
  await project.exits(10, 'run', 'gate.lua', ...PROD);
  const [waiting] = project.expect('waiting');
  assert.equal(waiting.cause, 'Switch the DNS?');
  assert.deepEqual([waiting.step, waiting.next[0]], ['go live', `runbook approve ${waiting.run} 'go live'`]);
  await project.exits(0, 'cancel', waiting.run);
  project.write('slow.lua', "step('nap', function() require('process').run { 'sleep', '30', idempotent = true } end)");
  await project.exits(124, 'run', 'slow.lua', '--timeout', '1s', ...PROD);
  assert.equal(project.expect('timed_out')[0].step, 'nap');
  const first = await project.hang(...night('a'));
  await project.exits(20, ...night('a'));
  await project.exits(20, ...night('b', '--continue'));
  for (const blocked of project.expect('blocked', 'blocked')) assert.deepEqual(blocked.next, [`runbook logs ${blocked.run} -f`]);
  first.child.kill('SIGTERM');
  await first.ended;
  project.expect('failed');
});

test('a crash is reported once, also to starts that stay blocked', async (t) => {
  const project = new NightlyProject(t);
  await project.interrupt('SIGKILL', ...night('a'));
  await project.exits(12, ...night('b'));
  await project.exits(12, ...night('c'));
  await project.exits(11, 'resume');
  const [crashed, , , unknown] = project.expect('crashed', 'blocked', 'blocked', 'unknown');
  assert.deepEqual([crashed.step, crashed.once_for, unknown.step], ['send', 'a', 'send']);
  project.notify("{ command: [sh, -c, 'cat >> messages'], on: [unknown] }");
  await project.exits(11, ...night('d', '--continue'));
  project.expect('blocked');
});

test('a start that fails before there is a run is notified', async (t) => {
  const project = new NightlyProject(t);
  project.write('syntax.lua', 'step(');
  project.write('tool.lua', "recipe { needs = { 'no-such-tool' } }");
  const starts = [
    [['missing.lua'], /missing/], [['syntax.lua'], /syntax\.lua/], [['tool.lua'], /no-such-tool/],
    [['nightly.lua', '-p', 'dya=1'], /dya/], [['nightly.lua', '--once-for', ''], /--once-for is empty/],
  ];
  for (const [args, cause] of starts) {
    assert.notEqual((await project.runbook('run', ...args, ...PROD)).code, 0);
    const [message] = project.expect('not_started');
    assert.match(message.cause, cause);
    assert.ok(message.next.length > 0);
  }
  await project.sh('for file in .runbook/*.db; do echo "this is not a database" > "$file"; done');
  assert.notEqual((await project.runbook(...night('a'))).code, 0);
  project.expect('not_started');
});

test('nothing is sent for Ctrl-C, --until, a plan, a test or a cancel', async (t) => {
  const project = new NightlyProject(t);
  await project.exits(0, 'plan', 'nightly.lua', ...PROD);
  await project.exits(3, 'run', 'missing.lua', '--dry-run', ...PROD);
  project.write('a_test.lua', "local test = require 'test' test('a', function() test.run('nightly.lua', { calls = { process = { code = 1 } } }) end)");
  await project.runbook('test');
  await project.exits(0, ...night('a', '--until', 'prepare'));
  assert.equal((await project.interrupt('SIGINT', 'resume')).code, 130);
  project.expect();
  await project.sh('rm runbook.yaml');
  await project.exits(0, 'cancel', '@last', '--force');
});

test('secrets and output stay out of messages, and Slack text is escaped', async (t) => {
  const project = new NightlyProject(t);
  const [hook, api] = [await webhook(t), await webhook(t, 400)];
  Object.assign(project.env, { HOOK_URL: hook.url, TOKEN: 'hunter2-hunter2' });
  project.notify('{ webhook: { env: HOOK_URL }, format: slack }');
  project.write('secret.lua', `local p = recipe { params = { token = param.secret { env = 'TOKEN' } } }
step('<!channel> & co', function() fail(('x'):rep(490) .. p.token) end)`);
  project.write('loop.lua', `each('hosts', { 'a' }, function() require('process').sh 'echo private output; exit 1' end)`);
  project.write('http.lua', `step('get', function() require('http').get '${api.url.replace(HOOK, 'page')}' end)`);
  for (const recipe of ['secret.lua', 'loop.lua', 'http.lua']) await project.exits(1, 'run', recipe, ...PROD);
  await project.exits(0, ...night('a')); // success is not a default event
  const texts = hook.bodies.map((body) => JSON.parse(body).text);
  assert.equal(texts.length, 3);
  assert.match(texts[0], /\nStep: &lt;!channel&gt; &amp; co\n[^]*\nNext: runbook resume /);
  assert.match(texts[1], /Step: hosts\/a\nCause: .*status 1/);
  assert.match(texts[2], /Step: get\n/);
  assert.doesNotMatch(texts.join('\n'), /hunter|private output|[<>]|: \/services/);
});

test('Teams gets an Adaptive Card whose lines are not Markdown', async (t) => {
  const project = new NightlyProject(t);
  const hook = await webhook(t, 202);
  project.env.HOOK_URL = hook.url;
  project.notify('{ webhook: { env: HOOK_URL }, format: teams }');
  project.write('r.lua', "step('**a** & b', function() fail 'no' end)");
  await project.exits(1, 'run', 'r.lua', ...PROD);
  assert.equal(hook.bodies.length, 1);
  const { type, attachments: [{ contentType, content }] } = JSON.parse(hook.bodies[0]);
  assert.deepEqual([type, contentType, content.type], ['message', 'application/vnd.microsoft.card.adaptive', 'AdaptiveCard']);
  assert.deepEqual(content.body[3], { type: 'RichTextBlock', inlines: [{ type: 'TextRun', text: 'Step: **a** & b' }] });
});

test('delivery is retried briefly, and its failure is only a warning without the URL', async (t) => {
  const project = new NightlyProject(t);
  const hooks = [await webhook(t, 503, 429), await webhook(t, 404), await webhook(t, 500, 500, 500), await webhook(t)];
  hooks[3].server.close();
  hooks.forEach((hook, i) => project.write(`url${i}`, `${hook.url}\n`));
  project.write('url4', `not a URL/${HOOK}`);
  project.notify(
    ...[0, 1, 2, 3, 4].map((i) => `{ webhook: { file: url${i} }, on: [succeeded] }`),
    ...['webhook: { env: UNSET }', 'command: [no-such-program]', "command: [sh, -c, 'cat url0 >&2; exit 7']"]
      .map((target) => `{ ${target}, on: [succeeded] }`),
  );
  project.env.RUNBOOK_LOG = 'debug';
  const { output } = await project.exits(0, ...night('a'));
  assert.deepEqual(hooks.map((hook) => hook.bodies.length), [3, 1, 3, 0]);
  assert.equal(new Set(hooks[0].bodies).size, 1);
  assert.deepEqual([...output.matchAll(/^warning: could not send .* entry (\d)/gm)].map((match) => match[1]), [...'2345678']);
  assert.match(output, /HTTP status 404\n[^]*HTTP status 500 \(3 attempts\)[^]*UNSET[^]*status 7/);
  assert.ok(!output.includes(HOOK), output);
});

test('a missing webhook URL is reported by a run that has nothing to send', async (t) => {
  const project = new NightlyProject(t);
  project.notify('{ webhook: { env: UNSET } }', '{ webhook: { file: absent } }', '{ webhook: { command: [touch, ran] } }');
  const { output } = await project.exits(0, ...night('a'));
  assert.deepEqual([...output.matchAll(/^warning: .*webhook URL of notify entry (\d)/gm)].map((match) => match[1]), ['1', '2']);
  assert.ok(!project.exists('ran'));
});

test('a retry waits for as long as Retry-After asks', async (t) => {
  const project = new NightlyProject(t);
  const hook = await webhook(t, 429);
  const times = [];
  hook.server.prependListener('request', (request, response) => {
    times.push(performance.now());
    response.setHeader('Retry-After', 7);
  });
  project.env.HOOK_URL = hook.url;
  project.notify('{ webhook: { env: HOOK_URL }, on: [succeeded] }');
  await project.exits(0, ...night('a'));
  assert.ok(times[1] - times[0] > 6900, `${times}`);
});
