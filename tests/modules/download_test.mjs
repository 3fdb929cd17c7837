// http.download and fs.sha256 in the real program. DOWNLOAD_MB=2048 sets the size of the memory test.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { Readable } from 'node:stream';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { runbook } from '../support/project.mjs';
import { waitUntil } from '../support/wait.mjs';
import { CUT, DownloadProject, FILE, OTHER, PART, VERIFIED, send, sha256, withStallTimeout } from './download_project.mjs';

const hangsOnce = (request, response, count) => send(request, response, { stop: count === 0 && 'hang' });
const modeOf = (path) => fs.statSync(path).mode & 0o7777;

describe('http.download', { concurrency: 3 }, () => {
  test('writes through a link, keeps the owner and mode, and skips a current file', async (t) => {
    const project = new DownloadProject(t);
    project.write('real/target', 'old', 0o640);
    fs.symlinkSync('real/target', project.path('file'));
    const owner = process.getuid() === 0 ? 1234 : process.getuid();
    if (process.getuid() === 0) fs.chownSync(project.path('file'), owner, owner);
    else console.log("SKIPPED: keeping another user's ownership of a download needs root");
    await project.prepare((q, r) => send(q, r), `sha256 = 'SHA256:${sha256(FILE).toUpperCase()}'`);
    await project.expect(0, /changed\W+true/);
    await project.expect(0, /changed\W+false/);
    project.assertFile(FILE);
    assert.deepEqual(project.requests.map((headers) => headers['accept-encoding']), ['identity']);
    assert.deepEqual([modeOf(project.path('real/target')), fs.statSync(project.path('real/target')).uid], [0o640, owner]);
    assert.ok(fs.lstatSync(project.path('file')).isSymbolicLink());
  });

  test('handles empty and chunked files, long names, parents and mode', async (t) => {
    const project = new DownloadProject(t);
    const url = await project.listen((q, r) => (q.url === '/empty' ? r.end() : r.write(FILE, () => r.end())));
    const long = `a b/${'é'.repeat(125)}`;
    project.recipe(`step('get', function()
      assert(http.download('${url}/empty', 'empty').size == 0 and fs.sha256 'empty' == '${sha256('')}')
      http.download('${url}/f', '${long}', { parents = true, mode = '0750' })
      assert(fs.sha256 '${long}' == '${sha256(FILE)}')
      assert(http.download('${url}/f', '${long}', { mode = '0700', ${VERIFIED} }).changed)
    end)`);
    await project.expect(0, /get/);
    assert.equal(modeOf(project.path(long)), 0o700);
  });

  for (const signal of ['SIGKILL', 'SIGINT']) {
    test(`continues after ${signal}`, async (t) => {
      const project = new DownloadProject(t);
      await project.prepare(hangsOnce);
      project.write('file', 'old');
      const run = await project.startUntilCut();
      const started = Date.now();
      run.child.kill(signal);
      await run.ended;
      assert.ok(Date.now() - started < 45_000, 'the signal must not wait for the stall timeout');
      assert.deepEqual([project.read('file'), modeOf(project.path(PART))], ['old', 0o600]);
      await project.expect(0, /get/, 'resume');
      project.assertFile(FILE);
      assert.deepEqual(project.ranges(), ['all', `bytes=${CUT}-`]);
    });
  }

  test('continues after a stall', (t) => withStallTimeout(t, async (project, seconds) => {
    await project.prepare(hangsOnce, `stall_timeout = '${seconds}s'`);
    await project.expect(0, /get/);
    project.assertFile(FILE);
  }));

  test('a second download to the path waits for the first', async (t) => {
    const project = new DownloadProject(t);
    let held;
    await project.prepare((q, r) => send(q, (held = r), { stop: 'hang' }), VERIFIED);
    const first = await project.startUntilCut();
    project.write('second.lua', project.read('r.lua'));
    const second = project.start(runbook, 'run', 'second.lua');
    await waitUntil(() => second.output.includes('another download'), { process: second });
    held.end(FILE.subarray(CUT));
    assert.deepEqual([(await first.ended).code, (await second.ended).code], [0, 0], second.output);
    assert.match(second.output, /another download is writing file/);
    assert.equal(project.requests.length, 1);
    project.assertFile(FILE);
  });

  const FAILURES = {
    'a wrong checksum': [(q, r) => send(q, r, { body: OTHER }), VERIFIED, new RegExp(`RB0709.*${sha256(OTHER)}.*${sha256(FILE)}`)],
    'an error page': [(q, r) => r.writeHead(404).end('no such release'), '', /status 404: no such release/],
    'a body that is always short': [(q, r) => send(q, r, { headers: {}, stop: 'close' }), '', /RB0706.*start the download again/],
    'a silent server': [() => {}, `stall_timeout = '300ms'`, /no data received for 300 ?ms/],
    'an encoded body': [(q, r) => send(q, r, { headers: { 'Content-Encoding': 'gzip' } }), '', /Content-Encoding/],
    'a body without a length': [(q, r) => r.socket.end('HTTP/1.0 200 OK\r\n\r\nhalf'), '', /no Content-Length/],
    'an unrequested range': [(q, r) => r.writeHead(206).end('half'), '', /only a part/],
    'a file larger than the disk': [(q, r) => r.writeHead(200, { 'Content-Length': 1e15 }).write('x'), '', /not enough disk space/],
  };
  for (const [name, [handler, options, message]] of Object.entries(FAILURES)) {
    test(`${name} leaves the old file`, async (t) => {
      const project = new DownloadProject(t);
      project.write('file', 'old');
      await project.prepare(handler, options);
      await project.expect(1, message);
      project.assertFile('old');
    });
  }

  test('a resume after a wrong checksum downloads the whole file again', async (t) => {
    const project = new DownloadProject(t);
    await project.prepare((q, r, count) => send(q, r, count === 0 ? { body: OTHER } : {}), VERIFIED);
    assert.match((await project.runbook('run', 'r.lua')).output, /RB0709/);
    assert.equal((await project.runbook('resume')).code, 0);
    assert.equal(project.requests.length, 2);
    project.assertFile(FILE);
  });

  test('a disk that fills up is freed again', async (t) => {
    const project = new DownloadProject(t);
    const mount = 'mount -t tmpfs -o size=64k none small';
    fs.mkdirSync(project.path('small'));
    if ((await project.start('unshare', '-rm', 'sh', '-c', mount).ended).code !== 0) return t.skip('cannot mount a tmpfs');
    const url = await project.listen((q, r) => r.write(FILE, () => r.end()));
    project.recipe(`step('get', function() http.download('${url}', 'small/file') end)`);
    const script = `${mount}; '${runbook}' run r.lua; echo "left: [$(ls -A small)]"`;
    const { output } = await project.start('unshare', '-rm', 'sh', '-c', script).ended;
    assert.match(output, /No space left[^]*free disk space[^]*left: \[\]/);
  });

  test('rejects bad options before any request', async (t) => {
    const project = new DownloadProject(t);
    const url = await project.listen((q, r) => send(q, r));
    await project.sh('mkdir directory; mkfifo pipe');
    project.recipe(`step('get', function()
      local function rejects(code, f, ...)
        local ok, failure = pcall(f, ...)
        assert(not ok and failure.code == code, tostring(failure))
      end
      for _, path in ipairs { 'directory', 'pipe', 'missing/file' } do rejects('RB0803', http.download, '${url}', path) end
      for _, path in ipairs { 'directory', 'pipe' } do rejects('RB0802', fs.sha256, path) end
      rejects('RB0801', fs.sha256, 'missing')
      for _, options in ipairs { { sha256 = '' }, { sha256 = 'abc' }, { mode = 'rw' }, { headers = { Range = 'bytes=1-' } } } do
        local ok, failure = pcall(http.download, '${url}', 'file', options)
        assert(not ok and failure.message:find 'http.download', tostring(failure))
      end
    end)`);
    await project.expect(0, /get/);
    assert.deepEqual(project.requests, []);
  });

  test('a redirect keeps the range, but no secret reaches the other server or the disk', async (t) => {
    const token = 'tok-93kfj20dk3jf';
    const project = new DownloadProject(t, { TOKEN: token });
    const mirror = await project.listen((q, r, n) => send(q, r, { stop: n === 1 && 'hang' }));
    const url = await project.listen((q, r) => r.writeHead(302, { Location: `${mirror}/f?signature=signed-8d7f6s` }).end());
    project.recipe(`local token = secret('token', { env = 'TOKEN' })
      step('get', function() http.download { '${url}/f', 'file', bearer = token, query = { key = token } } end)`);
    const run = await project.startUntilCut();
    run.child.kill('SIGKILL');
    await run.ended;
    assert.equal(await project.sh(`grep -rl -e ${token} -e signed-8d7f6s . || true`), '');
    await project.expect(0, /get/, 'resume');
    project.assertFile(FILE);
    assert.deepEqual(project.requests.map((headers) => headers.authorization).slice(2), [`Bearer ${token}`, undefined]);
    assert.equal(project.ranges()[3], `bytes=${CUT}-`);
  });

  test('allow.net applies to redirects', async (t) => {
    const project = new DownloadProject(t);
    const url = await project.listen((q, r) => r.writeHead(302, { Location: `http://localhost:${q.socket.localPort}/` }).end());
    project.recipe(`recipe { allow = { net = { '127.0.0.1' }, write = { '.' } } }
      step('get', function() http.download('${url}', 'file') end)`);
    const { code, output } = await project.runbook('run', 'r.lua');
    assert.notEqual(code, 0);
    assert.match(output, /localhost/);
    assert.equal(project.requests.length, 1);
  });

  test('a plan sends nothing, and later steps see the file', async (t) => {
    const project = new DownloadProject(t);
    const url = await project.listen((q, r) => send(q, r));
    project.write('current', FILE);
    project.recipe(`step('current', function() assert(http.download('${url}/f', 'current', { ${VERIFIED} }).size == ${FILE.length}) end)
      step('get', function()
        http.download('${url}/f', 'new/file', { ${VERIFIED}, parents = true })
        http.download('${url}/f', fs.temp() .. '/file')
        fs.copy('new/file', 'copy')
        fs.write('current', 'text')
        assert(fs.exists 'copy' and fs.sha256 'copy' == '${sha256(FILE)}' and fs.sha256 'current' == '${sha256('text')}')
        fs.write('reached', '')
      end)
      step('read', function() fs.read 'copy' end)`);
    const { output } = await project.runbook('plan', 'r.lua');
    assert.match(output, /download http:\S+ to new\/file[^]*write reached[^]*does not download/);
    assert.deepEqual([project.requests, project.exists('new')], [[], false]);
  });

  test('Ctrl-C interrupts the hashing of a large file', async (t) => {
    const project = new DownloadProject(t);
    await project.sh('truncate -s 2T file');
    project.recipe(`step('hash', function() fs.sha256 'file' end)`);
    const run = project.start(runbook, 'run', 'r.lua');
    project.defer(() => run.child.kill('SIGKILL'));
    const openFiles = () => project.sh(`readlink /proc/${run.child.pid}/fd/* || :`);
    await waitUntil(async () => (await openFiles()).split('\n').includes(project.path('file')), { process: run });
    run.child.kill('SIGINT');
    await waitUntil(() => run.hasEnded);
    assert.equal((await run.ended).code, 130, run.output);
  });

  test('a slow disk pauses the transfer, and is not a stall', (t) => withStallTimeout(t, async (project, seconds) => {
    const rest = Buffer.alloc(32 << 20, OTHER);
    let held;
    const url = await project.listen((q, r) => (held = r).write(FILE.subarray(0, CUT)));
    await project.sh('mkfifo one two');
    const readers = [];
    // Reading the two pipes occupies both threads that write to the disk.
    project.recipe(`each('work', { 'get', 'one', 'two' }, { jobs = 3 }, function(name)
      if name == 'get' then return http.download { '${url}', 'file', stall_timeout = '${seconds}s' } end
      http.get('${await project.listen((q, r) => readers.push(r))}')
      fs.read(name)
    end)`);
    const run = await project.startUntilCut();
    await waitUntil(() => readers.length === 2, { process: run });
    for (const response of readers) response.end();
    const pipes = await Promise.all(['one', 'two'].map((name) => fs.promises.open(project.path(name), 'w')));
    held.end(rest);
    await sleep(seconds * 1000 + 500);
    const wasHeldBack = !held.writableFinished;
    await Promise.all(pipes.map((pipe) => pipe.close()));
    assert.equal((await run.ended).code, 0, run.output);
    assert.ok(wasHeldBack);
    project.assertFile(Buffer.concat([FILE.subarray(0, CUT), rest]));
  }));

  test('memory does not grow with the file', async (t) => {
    const project = new DownloadProject(t);
    const blocks = Array(Number(process.env.DOWNLOAD_MB ?? 96)).fill(Buffer.alloc(1 << 20, FILE));
    const expected = blocks.reduce((hash, block) => hash.update(block), createHash('sha256')).digest('hex');
    const url = await project.listen((q, r) => Readable.from(blocks).pipe(r.writeHead(200, { 'Content-Length': blocks.length * 2 ** 20 })));
    project.recipe(`step('get', function()
      http.download('${url}', 'file', { sha256 = '${expected}' })
      fs.write('peak', fs.read('/proc/self/status'):match 'VmHWM:%s*(%d+)')
    end)`);
    await project.expect(0, /get/);
    t.diagnostic(`peak memory: ${project.read('peak')} kB`);
    assert.ok(Number(project.read('peak')) * 1024 < 50e6, project.read('peak'));
    assert.equal(fs.statSync(project.path('file')).size, blocks.length * 2 ** 20);
  });
});
