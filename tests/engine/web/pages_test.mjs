// What the pages of `runbook serve` contain.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';
import { Random, seed } from '../../support/random.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { exits, failedRollout, largeRun, TOKEN } from '../cli/report_runs.mjs';
import { serve, servedJob, serveTeam, startJob, status, writeJob } from './server.mjs';

const runsIn = (html) => [...html.matchAll(/id="run-(.*?)"/g)].map(([, id]) => id);
const linkTo = (html, label) => html.match(new RegExp(`href="\\?([^"]*)">${label}`))[1].replaceAll('&amp;', '&');

test('the list puts waiting and failed runs first, filters and pages', async (t) => {
  const { project, server, run: waiting } = await servedJob(t, 10, "gate 'go'");
  const failed = await startJob(project, 1, "step('a', function() fail 'no luck' end)", '--fresh');
  project.write('quick.lua', "step('a', function() end)");
  for (let count = 0; count < 53; count++) await exits(project, 0, 'run', 'quick.lua');
  const { html } = await server.get('page');
  assert.deepEqual(runsIn(html).slice(0, 2), [waiting, failed]);
  assert.match(html, /a: no luck/);
  const older = runsIn((await server.get('page', linkTo(html, 'Older runs'))).html);
  assert.deepEqual([older.length, new Set([...runsIn(html), ...older]).size], [3, 55]);
  for (const [query, runs] of [[{ q: 'job' }, [waiting, failed]], [{ q: failed.slice(0, -1) }, [failed]], [{ state: 'failed' }, [failed]], [{ q: '%' }, []]]) {
    assert.deepEqual(runsIn((await server.get('page', query)).html), runs);
  }
  const { version } = await server.get('page', { run: older[0] });
  assert.equal((await server.get('page', { run: older[0], after: version })).body, '{}');
  assert.equal((await server.get('page', { run: '../..' })).status, 404);

  await project.sh(`python3 -c "import sqlite3; db = sqlite3.connect('.runbook/state.db'); db.execute('UPDATE event SET time = 1 WHERE id = (1 << 40) + 3'); db.commit()"`);
  const restarted = await serve(project);
  assert.match((await restarted.get('page', { run: waiting })).error, /does not match its hashes/);
  assert.deepEqual(runsIn((await restarted.get('page')).html), runsIn(html));
});

test('a run shows its error first, and no tab, log or form has a secret', async (t) => {
  const project = await failedRollout(t);
  const { run, steps } = await status(project);
  const server = await serve(project);
  await server.shows(run, /smoke test[^]*status 22[^]*web3[^]*runbook resume[^]*Outputs[^]*plan.html[^]*change 4711/);
  for (let step = 1; step <= steps.length; step++) {
    for (const tab of ['log', 'result', 'calls', 'attempts']) assert.equal((await server.get('page', { run, step, tab })).status, 200);
  }
  assert.match((await server.get('log', { run, step: 1, attempt: 1 })).lines, /\[secret token\]/);
  assert.match((await server.get('page', { recipe: 'rollout.lua' })).html, /\$API_TOKEN[^]*1.4.0 \(default\)/);
  const { headers, body } = await server.get('attachment', { run, index: 0 });
  assert.deepEqual([headers['content-type'], headers['content-disposition'], body], ['application/octet-stream', 'attachment', project.read('plan.html')]);
  for (const name of ['log', 'attachment']) assert.equal((await server.get(name, { run, step: 1, attempt: 9, index: 9 })).status, 404);
  writeJob(project, `recipe { params = { url = param.url { default = 'https://ada:${TOKEN}@db.test/' } } }`);
  assert.match((await server.get('page', { recipe: 'job.lua' })).html, /from the default/);
});

test('a large run is abridged, and any step can be found', async (t) => {
  const project = await largeRun(t, 3000);
  const { run } = await status(project);
  const server = await serve(project);
  assert.ok((await server.shows(run, /2999\/2999/)).length < 20_000);
  assert.match((await server.get('page', { run, filter: 'HOST-2345.' })).html, /patch\/host-2345[^]*1 matching step/);
  const { html } = await server.get('page', { run, step: 1500 });
  // Concurrent items start in any order. The page lists the first ones, the selected one and the last one.
  const countItems = (page) => page.match(/class="name">host-/g).length;
  assert.equal(countItems(html), 22);
  assert.equal(countItems((await server.get('page', linkTo(html, 'Show more'))).html), 222);
});

test('the windows of a random log add up to it, forwards and backwards', async (t) => {
  const { project, server, run } = await servedJob(t, 0, "step('a', function() log 'x' end)");
  const file = project.path(`.runbook/runs/${run}/logs/0001-a.1.log`);
  const read = (offsets) => server.get('log', { run, step: 1, attempt: 1, ...offsets });
  const random = new Random(seed, 'log');
  const content = Buffer.from(Array.from({ length: 300 }, () => `${'aé€'.repeat(random.below(300))}\n`).join(''));
  fs.writeFileSync(file, '');
  let seen = '';
  for (let size = 0, after = 0; size < content.length;) {
    fs.appendFileSync(file, content.subarray(size, (size += random.below(20_000))));
    const part = await read({ after });
    seen += part.lines;
    after = part.to;
  }
  assert.ok(seen === String(content));
  fs.appendFileSync(file, `${'€'.repeat(70_000)}\n`);
  let part = await read({});
  for (seen = part.lines; part.from > 0; seen = part.lines + seen) part = await read({ before: part.from });
  assert.ok(seen === fs.readFileSync(file, 'utf8'));
  fs.writeFileSync(file, '10%\r50%\r\x1b[K100%\r\nnext');
  assert.deepEqual(await read({}).then(({ lines, partial }) => [lines, partial]), ['100%\n', 'next']);
});

test('random field values come back as text', async (t) => {
  const server = await serve(new Project(t));
  const random = new Random(seed, 'fields');
  const pieces = [...'<>"\'&=+% #?{}\\/aé€😀', '{}', '%41'];
  const entities = { '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;', '&': '&amp;' };
  for (let round = 0; round < 200; round++) {
    const q = Array.from({ length: random.below(12) }, () => random.pick(...pieces)).join('');
    assert.equal((await server.get('page', { q })).html.match(/name="q" value="(.*?)"/)[1], q.replace(/[<>"'&]/g, (c) => entities[c]));
  }
});

test('Markdown has no raw HTML, images or script links, and hides nothing', async (t) => {
  const text = '**bold** <b>raw</b> ![chart](https://a.test/c) [x](javascript:alert(1))\n\n<!-- hidden -->\n\n|a|\n|-|\n|<i>|';
  const { server, run } = await servedJob(t, 10, `gate('go', { text = [==[${text}]==] })`);
  const { html } = await server.form(run, 'approve', 1);
  assert.match(html, /<strong>bold[^]*&lt;b&gt;raw[^]*<a href="https:\/\/a.test\/c">chart[^]*<em>x \(javascript[^]*&lt;!-- hidden[^]*<td>&lt;i&gt;/);
});

test('a notification links to the page of its run', async (t) => {
  const project = new Project(t);
  const configure = (url) => project.write('runbook.yaml', `version: 1\nweb: { url: "${url}" }\nprofiles: { p: { notify: [{ command: [tee, sent] }] } }`);
  configure('https://ops.test/runbook');
  const run = await startJob(project, 10, "gate 'go'", '--profile', 'p');
  assert.equal(JSON.parse(project.read('sent')).url, `https://ops.test/runbook/?run=${run}`);
  configure('http://localhost:7420/#token=abc');
  assert.match((await project.runbook('resume')).output, /web needs a url/);
});

test('the list, the page and New run have the parameters that a resume has corrected', async (t) => {
  const { project, server, run } = await servedJob(t, 1, `local p = recipe { params = {
      host = param.string {}, zone = param.string { default = 'us' }, size = param.string { default = 'small' } } }
    step('a', function() sh('test ' .. p.host .. p.zone .. ' = righteu') end) gate 'go'`, '-p', 'host=wrong');
  const found = async (q) => runsIn((await server.get('page', { q })).html);
  assert.deepEqual(await found('host=wrong'), [run]);
  await exits(project, 10, 'resume', '-p', 'host=right', '-p', 'zone=eu', '--may-change', 'host', '--may-change', 'zone');
  await exits(project, 0, 'resume', '--approve', 'go');
  assert.deepEqual([await found('host=right zone=eu'), await found('host=wrong')], [[run], []]);
  assert.match((await server.get('page')).html, /<code>host=right {2}zone=eu<\/code>/);
  await server.shows(run, /Succeeded[^]*Given parameters<\/dt><dd>host=right {2}zone=eu</);
  assert.match((await server.get('page', { recipe: 'job.lua', from: run })).html, /name="p.zone"[^>]* value="eu"/);
});

test('searches ignore the case of any letter, and find items by their keys and long values by their ends', async (t) => {
  const { server, run } = await servedJob(t, 0, `recipe { params = { why = param.string {} } }
    each('copy', { 'a/x.txt', 'b*', 'Ärger' }, function() end)`, '-p', `why=Ärger ${'x'.repeat(200)} end`);
  for (const [q, runs] of [['ärger', [run]], ['A\u0308RGER', [run]], ['end', [run]], ['örger', []]]) {
    assert.deepEqual(runsIn((await server.get('page', { q: `why= ${q}` })).html), runs, q);
  }
  for (const [filter, count] of [['a/x.txt', 1], ['copy/a/x', 1], ['a%2Fx', 1], ['b*', 1], ['ärger', 1], ['copy/', 3], ['a/y', 0]]) {
    assert.match((await server.get('page', { run, filter })).html, new RegExp(`>${count} matching step`), filter);
  }
  assert.match((await server.get('page', { run })).html, /class="name">a\/x\.txt /);
});

test('the list shows that a gate has expired, although no event says so', async (t) => {
  const { server } = await servedJob(t, 10, "gate('go', { expires = '3s' })");
  await waitUntil(async () => /go: expired, waiting for a resume/.test((await server.get('page')).html));
});

test('a user of the proxy has one name in the header, the sessions and the decisions', async (t) => {
  const project = new Project(t);
  writeJob(project, "gate 'one' gate 'two'");
  const ada = (await serveTeam(project, '--operators', 'ada'))('ada');
  const { run } = await ada.submit({ action: 'run', recipe: 'job.lua' });
  await ada.shows(run, /Resume…/);
  await ada.act(run, 'approve', 1);
  const html = await ada.shows(run, /Resume…[^]*two <span class="muted">needs/);
  assert.deepEqual([...new Set(html.match(/ada@[\w.-]+/g))], ['ada@web']);
  assert.match(html, /Started by ada@web[^]*Session 2[^]*by ada@web on \w/);
});

test('a manual step is done, not approved, and an operator is pointed to Resume', async (t) => {
  const { server, run } = await servedJob(t, 10, "manual('swap the disk', { text = 'Bay 3' })");
  assert.doesNotMatch(await server.shows(run, /It is done…[^]*It cannot be done…/), /Approve…|Deny…/);
  assert.match((await server.form(run, 'approve', 1)).html, />It is done: swap the disk<[^]*>It is done</);
  await server.act(run, 'approve', 1);
  assert.doesNotMatch(await server.shows(run, /waiting for a resume[^]*Use Resume/), /Ask /);
});

test('an error shows the last version of a progress line', async (t) => {
  const { server, run } = await servedJob(t, 1, String.raw`step('a', function() sh [[printf '1%s\r5%s\r10%s\nend\n' 0% 0% 0%; false]] end)`);
  assert.doesNotMatch(await server.shows(run, /<pre>[^<]*^100%\nend|<pre>100%\nend/m), /50%/);
});
