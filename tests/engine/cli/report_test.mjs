// `runbook report`, and what `status` and `show` say about approvers and tolerated failures.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { exits, failedRollout, largeRun, TOKEN, untidyRun } from './report_runs.mjs';

const markdown = (project, ...args) => exits(project, 0, 'report', '--format', 'markdown', ...args);

test('the report of a failed run', async (t) => {
  const project = await failedRollout(t);
  const html = await exits(project, 0, 'report');
  const text = await markdown(project);

  await t.test('has the error first, then decisions, sessions and steps', () => {
    for (const report of [html, text]) {
      assert.match(report, /Failed after[^]*smoke test[^]*503 Service Unavailable[^]*runbook resume[^]*1\.4\.0/);
      assert.match(report, /approved[^\n]*go live[^\n]*change 4711[^]*skipped[^\n]*warm the cache[^\n]*the cache was retired/);
      assert.match(report, /Session 1[^]*Session 3[^]*deploy\/web3[^]*plan\.html[^]*Generated/);
    }
    assert.match(html, /waited \d+ms<\/dt><dd>attempt 1 of 3 failed[^]*Log<\/h3><pre[^>]*>mirror is down/);
    assert.match(html, /the cache is not reachable/, 'a skip keeps the failed attempt');
    assert.match(html, /Call process\.run \(attempt 1\): ok/);
  });

  await t.test('names secrets, and has neither their values nor their placeholders', () => {
    assert.match(html, /using \[secret token\]/);
    assert.match(html, /Bearer \[secret token\]/);
    for (const report of [html, text]) assert.doesNotMatch(report, new RegExp(`${TOKEN}|rbsecret-`));
  });

  await t.test('omits output with --no-logs, and embeds attachments only on request', async () => {
    assert.doesNotMatch(await exits(project, 0, 'report', '--no-logs'), /using \[secret|restarted web1</);
    assert.doesNotMatch(html, /base64,/);
    const embedded = /href="data:application\/octet-stream;base64,([^"]*)"/.exec(await exits(project, 0, 'report', '--attachments'));
    assert.equal(atob(embedded[1]), project.read('plan.html'));
  });

  await t.test('goes to a private file whose name selects the format', async () => {
    project.write('ticket.md', 'old');
    assert.equal(await exits(project, 0, 'report', 'rollout', '--file', 'ticket.md'), '');
    assert.match(project.read('ticket.md'), /^## `rollout`: Failed/);
    assert.equal(fs.statSync(project.path('ticket.md')).mode & 0o777, 0o600);
    assert.match(await exits(project, 0, 'report', '--file', '-'), /^<!doctype html>/);
  });

  await t.test('rejects wrong arguments', async () => {
    await exits(project, 2, 'report', '--file', '.');
    await exits(project, 2, 'report', '--format', 'pdf');
    await exits(project, 2, 'report', '--format', 'markdown', '--attachments');
    await exits(project, 2, 'report', 'no-such-run');
    assert.match((await project.runbook('report', '--file', 'missing/report.html')).output, /RB0803/);
  });

  await t.test('status and show name the approver', async () => {
    const approval = /go live .*approved by \S+@\S+ at .*: change 4711/;
    assert.match(await exits(project, 0, 'status'), approval);
    assert.match(await exits(project, 0, 'show'), approval);
    const [{ step, verdict, by, comment }] = JSON.parse(await exits(project, 0, 'status', '-o', 'json')).approvals;
    assert.deepEqual([step, verdict, comment, by.includes('@')], ['go live', 'approved', 'change 4711', true]);
  });

  await t.test('needs neither the recipe nor the logs', async () => {
    await project.sh('rm -r rollout.lua .runbook/runs/*/logs');
    assert.match(await exits(project, 0, 'report'), /Failed after/);
  });
});

test('untidy text becomes valid UTF-8 without control characters or markup', async (t) => {
  const project = await untidyRun(t);
  for (const file of ['report.html', 'report.md']) {
    await exits(project, 0, 'report', '--file', file);
    const report = new TextDecoder('utf-8', { fatal: true }).decode(fs.readFileSync(project.path(file)));
    assert.doesNotMatch(report, /[\0-\x08\x0b-\x1f\x7f-\x9f\u202e]/);
    assert.match(report, /reversed/);
  }
  assert.doesNotMatch(project.read('report.html'), /<img|<b>"|<h1>&lt;/);
});

test('a running run, the same run after a kill, and after a mark and a rename', async (t) => {
  const project = new Project(t);
  const first = "step('prepare', function() log 'prepared' end)";
  const second = "step('migrate', function() require('process').run { 'sh', '-c', 'echo copying; exec sleep 60' } end)";
  project.write('slow.lua', `${first}\n${second}`);
  const running = project.start(runbook, 'run', 'slow.lua');
  project.defer(() => running.child.kill('SIGKILL'));
  const isCopying = async () => /Running for[^]*>[^<']*\bcopying</.test((await project.runbook('report')).stdout);
  await waitUntil(isCopying, { process: running });
  running.child.kill('SIGKILL');
  await running.ended;
  const killed = await exits(project, 0, 'report');
  assert.match(killed, /Interrupted after[^]*stopped unexpectedly[^]*runbook resume[^]*no outcome recorded/);
  assert.doesNotMatch(killed, /class="(badge )?running"/);

  await exits(project, 0, 'mark', '@last', 'migrate', 'done', '--reason', 'checked the table');
  project.write('slow.lua', `${first.replace("'prepare',", "'set up', { renamed_from = 'prepare' },")}\n${second}`);
  await exits(project, 0, 'resume');
  const done = await exits(project, 0, 'report');
  assert.match(done, /Succeeded in[^]*marked as done[^]*checked the table[^]*set up[^]*prepared[^]*attempt 1: interrupted/);
  assert.doesNotMatch(done, /id="errors"/);
});

test('tolerated failures, the profile, --once-for and --limit are shown', async (t) => {
  const project = new Project(t);
  project.write('runbook.yaml', 'version: 1\nprofiles:\n  prod:\n    params: {}\n');
  project.write('roll.lua', `each('roll', { 'web1', 'web2', 'web3', 'db1' }, { max_failures = 1, limit = true }, function(host)
  if host == 'web2' and not require('fs').exists 'fixed' then fail 'disk full' end
end)`);
  await exits(project, 1, 'run', 'roll.lua', '--profile', 'prod', '--once-for', '2026-12-01', '--limit', 'web*');
  const reports = [await exits(project, 0, 'status'), await exits(project, 0, 'report'), await markdown(project)];
  for (const text of [...reports, await exits(project, 0, 'show')]) {
    assert.match(text, /profile.*prod[^]*once for.*2026-12-01[^]*limit.*web\*[^]*tolerated/);
  }
  for (const text of reports) assert.match(text, /disk full[^]*runbook resume \S+ --retry-failed/);
  const status = JSON.parse(await exits(project, 0, 'status', '-o', 'json'));
  assert.deepEqual([status.profile, status.once_for, status.limit, status.tolerated], ['prod', '2026-12-01', 'web*', ['roll/web2']]);
  assert.match(status.next[0], /^runbook resume \S+ --retry-failed$/);
  project.write('fixed', '');
  await exits(project, 0, 'resume', '--retry-failed');
  assert.match(await exits(project, 0, 'report'), /Succeeded in[^]*disk full/);
});

test('a large run keeps its failure, and states what is omitted', async (t) => {
  const project = await largeRun(t, 600);
  const html = await exits(project, 0, 'report');
  assert.match(html, /600 steps: 1 failed, 599 ok[^]*one host is missing[^]*589 more steps[^]*host-599\.[^]*omitted for 589 steps/);
  assert.match(await markdown(project), /failed .* verify .*\n\[589 more rows omitted\]/);
});

test('large values, logs and attachments are bounded', async (t) => {
  const project = new Project(t);
  project.write('big.bin', Buffer.alloc(11 << 20, 'a'));
  project.write('big.lua', `step('big', function()
  require('process').run { 'seq', '5000' }
  attach 'big.bin'
  return string.rep('€', 100000)
end)
for i = 1, 30 do output { ['key' .. i] = string.rep('\`', 400 * i) } note(string.rep('n', 3000)) end`);
  await exits(project, 0, 'run', 'big.lua', '--output', 'quiet');
  await exits(project, 0, 'report', '--attachments', '--file', 'big.html');
  const html = project.read('big.html');
  assert.match(html, /€\n\[291810 more bytes omitted\][^]*\[earlier lines omitted\]\n49\d\d\n[^]*big\.bin is not embedded/);
  assert.ok(html.length < 400_000, `${html.length} characters`);
  const text = await markdown(project);
  assert.ok(text.length < 65_536, `${text.length} characters`);
  assert.match(text, /more omitted for length/);
});

test('failed attempts remain after a successful retry', async (t) => {
  const project = new Project(t);
  project.write('flaky.lua', `local tries = 0
step('flaky', { retry = { attempts = 3, initial = '10ms' } }, function()
  tries = tries + 1
  log('try ' .. tries)
  if tries < 3 then fail { 'busy ' .. tries, transient = true } end
end)`);
  await exits(project, 0, 'run', 'flaky.lua');
  const html = await exits(project, 0, 'report');
  assert.deepEqual([...html.matchAll(/<rect class="(\w+)"/g)].map((match) => match[1]), ['session', 'failed', 'waiting', 'failed', 'waiting', 'ok']);
  assert.match(html, /3 attempts[^]*busy 1[^]*try 1[^]*busy 2[^]*try 2[^]*try 3/);
});

test('answers, denials, rewinds, undos and cancellations are decisions', async (t) => {
  const project = new Project(t);
  project.write('ask.lua', `step('create', { undo = function() log 'removed' end }, function() end)
ask('details', { region = param.string {} })
gate 'go'`);
  await exits(project, 10, 'run', 'ask.lua');
  assert.match(await markdown(project), /Waiting[^]*runbook answer/);
  await exits(project, 10, 'resume', '--answer', 'details.region=eu');
  await exits(project, 0, 'deny', '@last', 'go', '--comment', 'freeze');
  await exits(project, 0, 'rewind', '@last', '--to', 'details', '--yes');
  await exits(project, 0, 'undo', '@last', '--yes', '--reason', 'abandoned');
  assert.match(await markdown(project), /Undone[^]*answered `details`.*eu[^]*denied `go`: `freeze`[^]*rewound to `details`[^]*started an undo: `abandoned`/);
  await exits(project, 10, 'run', 'ask.lua');
  await exits(project, 0, 'cancel', '@last', '--reason', 'not today');
  assert.match(await markdown(project), /Cancelled after[^]*cancelled the run: `not today`/);
});
