// Who may use `runbook serve`, and the limits on requests.
import assert from 'node:assert/strict';
import net from 'node:net';
import { describe, test } from 'node:test';
import { Project } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { CONTINUE, PROXY_SECRET, serve, servedJob, serveTeam, startJob, status } from './server.mjs';

/** Returns all that the server sends until it closes the connection. */
function exchange(server, write) {
  return new Promise((resolve) => {
    let received = '';
    const socket = net.connect(new URL(server.base).port, '127.0.0.1', () => write(socket));
    socket.on('data', (data) => (received += data)).on('error', (error) => (received += error.code)).on('close', () => resolve(received));
  });
}

describe('access', { concurrency: 2 }, () => {
  test('oversized, malformed and stalled requests are refused while others are served', async (t) => {
    const server = await serve(new Project(t));
    const start = 'POST /api/action HTTP/1.1\r\nHost: localhost\r\n';
    const send = (bytes) => exchange(server, (socket) => socket.write(bytes));
    const stalled = [send(start), send(`${start}Content-Length: 9\r\n\r\nabc`), exchange(server, (socket) => {
      socket.write(start);
      const timer = setInterval(() => socket.write('X: y\r\n'), 300);
      socket.on('data', () => clearInterval(timer));
    })];
    const idle = send('');
    assert.match(await send(`${start}X: ${'a'.repeat(33_000)}\r\n\r\n`), /^HTTP\/1.1 431/);
    assert.match(await send(`${start}${'X: y\r\n'.repeat(6000)}\r\n`), /^HTTP\/1.1 431/);
    assert.match(await send(`${start}Content-Length: 1048577\r\n\r\n`), /^HTTP\/1.1 413/);
    assert.match(await send(`${start}Transfer-Encoding: chunked\r\n\r\n`), /^HTTP\/1.1 411/);
    assert.match(await send('hello\r\n\r\n'), /^HTTP\/1.1 400/);
    for (const query of ['q=%', 'q=%0x', 'q=%00', 'q=%ff', 'before=-1']) assert.equal((await server.send('GET', `api/page?${query}`)).status, 400);
    assert.equal((await server.get('page')).status, 200);
    for (const response of stalled) assert.match(await response, /^HTTP\/1.1 408/);
    assert.equal(await idle, '');
  });

  test('requests without the token, from another origin or with a user header change nothing', async (t) => {
    const { project, server, run } = await servedJob(t, 10, "gate 'go' step('env', function() sh 'env >env.txt' end)");
    const { fields } = await server.form(run, 'approve', 1);
    for (const [code, headers] of [
      [401, { 'x-runbook-token': undefined }], [401, { 'x-runbook-token': 'a'.repeat(40) }],
      [403, { origin: 'http://127.0.0.1:1' }], [403, { origin: 'null' }], [403, { 'x-forwarded-user': 'ada' }],
      [403, { host: '127.0.0.1.example.test', origin: 'http://127.0.0.1.example.test' }],
    ]) {
      const client = server.with(headers);
      const reads = ['page', 'log', 'attachment', 'form', 'outcome'].map((name) => client.get(name, { run }));
      for (const response of await Promise.all([client.submit(fields), ...reads])) {
        assert.equal(response.status, code);
        assert.match(response.error, /RB3803/);
      }
    }
    assert.equal((await server.with({ origin: undefined }).submit(fields)).status, 403);
    assert.equal((await server.get('action', { ...fields, key: 'k' })).status, 405);
    const readOnly = await serve(project, '--read-only');
    assert.equal((await readOnly.submit(fields)).status, 403);
    assert.doesNotMatch(await readOnly.shows(run, /read-only/), /data-form/);
    assert.equal((await server.form(run, 'approve', 1)).fields.head, fields.head);

    await server.with({ host: 'localhost:9', origin: 'http://localhost:9' }).act(run, 'approve', 1, CONTINUE); // as through ssh -L
    await server.shows(run, /Succeeded/);
    assert.ok(project.read('env.txt').includes('HOME=') && !project.read('env.txt').includes(server.token));
    const { headers } = await server.send('GET', '');
    assert.match(headers['content-security-policy'], /default-src 'none'; script-src 'self';.*frame-ancestors 'none'/);
    assert.equal(headers['set-cookie'], undefined);
  });

  test('users of a proxy answer subject to by, and only operators repair', async (t) => {
    const project = new Project(t);
    const run = await startJob(project, 10, "gate('go', { by = { 'ada', '@release' } }) step('env', function() sh 'env >env.txt; false' end)");
    const as = await serveTeam(project, '--operators', 'olga,@sre');
    const { fields } = await as('ada').form(run, 'approve', 1);
    for (const headers of [{ 'x-runbook-proxy-secret': undefined }, { 'x-runbook-proxy-secret': 'wrong' }, { 'x-runbook-token': undefined },
      { 'x-forwarded-user': '' }, { 'x-forwarded-user': ['bob', 'ada'] }, { origin: 'http://runbook.test' }, { host: 'other.test' }]) {
      assert.match((await as('ada').with(headers).submit(fields)).error, /RB3803/);
    }
    for (const user of ['bob', 'olga', 'ada@other.test', '@release']) assert.match((await as(user).submit(fields)).error, /can only be answered by/);
    assert.doesNotMatch(await as('bob').shows(run, /not by bob/), /data-form/);
    for (const action of ['run', 'plan', 'resume', 'plan-resume', 'skip', 'mark', 'stop', 'cancel']) {
      assert.equal((await as('ada').submit({ ...fields, action, recipe: 'job.lua', reason: 'x' })).status, 403);
    }
    await as('bob', 'dev, release').act(run, 'approve', 1);
    await as('olga').act(run, 'resume');
    await as('bob').shows(run, /Failed after[^]*bob@web<\/b> approved/);
    assert.doesNotMatch(project.read('env.txt'), new RegExp(`${PROXY_SECRET}|=bob`));
    await as('sam', 'sre').act(run, 'skip', 2, { reason: 'not needed' });
    await as('olga').act(run, 'resume');
    await as('bob').shows(run, /Succeeded[^]*sam@web<\/b> skipped[^]*by olga@/);
    assert.equal((await status(project)).state, 'ok');
  });

  test('the server refuses an unsafe or impossible start', async (t) => {
    const project = new Project(t);
    project.write('short', 'abc');
    project.write('secret', PROXY_SECRET);
    const server = await serve(project, '--token-file', 'secret');
    assert.equal(server.token, PROXY_SECRET);
    assert.match((await project.runbook('serve', '--listen', new URL(server.base).port)).output, /RB3801.*in use/);
    for (const [pattern, ...flags] of [
      [/RB3801.*not a loopback/, '--listen', '0.0.0.0:0'],
      [/must be a port/, '--listen', '70000'], [/at least 32/, '--proxy-secret-file', 'short'],
      [/URL in runbook.yaml/, '--proxy-secret-file', 'secret'], [/needs --proxy-secret-file/, '--operators', 'ada'],
    ]) assert.match((await project.runbook('serve', ...flags)).output, pattern);
  });

  test('the browser gets the token in a private file', async (t) => {
    const project = new Project(t, { BROWSER: 'browser' });
    project.install('browser', '(stat -c %a "$1"; cat "$1") >"$HOME/opened"');
    const server = await serve(project, '--open');
    await waitUntil(() => project.read('opened').includes(server.url));
    assert.equal(project.lines('opened')[0], '600');
    project.write('opened', '');
    const demo = await project.runbook('demo', 'bitte', '--web');
    assert.equal(demo.code, 0, demo.output);
    assert.ok(project.read('opened').includes(demo.stdout.match(/http:\S+#token=\w+/)[0]));
  });
});
