// Retry-After and media types as in RFC 9110, and the errors of EIP-7966.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';

import { DownloadProject, FILE, send } from './download_project.mjs';

const DATE = 'Sun, 06 Nov 1994 08:49:37 GMT';

/** The first request gets status 429. Returns the delay that the step records before its retry. */
async function backoff(t, call, retryAfter, max = '1m') {
  const project = new DownloadProject(t);
  const url = await project.listen((_, response, count) => {
    if (count === 0) response.writeHead(429, { Date: DATE, 'Retry-After': retryAfter });
    response.end('{ "jsonrpc": "2.0", "id": 1, "result": 1 }'.repeat(count));
  });
  project.recipe(`local url, jsonrpc = '${url}', require 'jsonrpc'
    step('call', { retry = { initial = '10ms', max = '${max}', jitter = false } }, function() ${call} end)`);
  const events = await project.exits(0, 'run', 'r.lua', '--output', 'json');
  return Number(/"delay_ms":(\d+)/.exec(events)[1]);
}

for (const call of ['http.post(url)', `http.download(url, 'file')`, `jsonrpc.call { url, 'create' }`]) {
  test(`a step waits for Retry-After before it repeats ${call}`, async (t) => assert.equal(await backoff(t, call, '1'), 1000));
}

for (const [name, call] of Object.entries({
  nomad: `stop_job { 'web', address = url }`,
  chainlink: `p2p_keys { url = url, email = 'a@example.com', password = password, timeout = '1m' }`,
})) {
  test(`the Retry-After of ${name} extends a step's delay`, async (t) => {
    const project = new DownloadProject(t, { PASSWORD: 'a long password' });
    const url = await project.listen((_, response) => response.writeHead(429, { 'Retry-After': '3600' }).end());
    project.recipe(`local url, password = '${url}', secret('password', { env = 'PASSWORD' })
      step('call', { retry = { attempts = 2, initial = '10ms', max = '50ms', jitter = false } }, function() require('${name}').${call} end)`);
    assert.match((await project.runbook('run', 'r.lua', '--output', 'json')).output, /"delay_ms":50\b/);
    assert.equal(project.requests.length, 2);
  });
}

test(`a date in Retry-After refers to the server's clock`, async (t) => {
  const dates = ['Sun, 06 Nov 1994 08:49:38 GMT', 'Sunday, 06-Nov-94 08:49:38 GMT', 'Sun Nov  6 08:49:38 1994'];
  assert.deepEqual(await Promise.all(dates.map((date) => backoff(t, 'http.get(url)', date))), [1000, 1000, 1000]);
});

test('Retry-After may be repeated, or have the unit s', async (t) => {
  for (const value of ['7, 7', '7s']) assert.equal(await backoff(t, 'http.get(url)', value, '50ms'), 50);
});

test('retry.max limits Retry-After', async (t) => assert.equal(await backoff(t, 'http.get(url)', '9'.repeat(30), '50ms'), 50));

test('a Retry-After that is invalid or in the past leaves the backoff unchanged', async (t) => {
  for (const value of ['0', '-5', 'soon', '500ms', '05 Nov 1994 08:49:37 GMT', 'Sat, 05 Nov 1994 08:49:37 GMT']) assert.equal(await backoff(t, 'http.get(url)', value), 10);
});

test('the retry of a single call waits for Retry-After', async (t) => {
  const project = new DownloadProject(t);
  const times = [];
  const url = await project.listen((_, response) => response.writeHead(times.push(performance.now()) === 1 ? 403 : 200, { 'Retry-After': 1 }).end());
  project.recipe(`step('get', { retry = { initial = '10ms' } }, function() http.get '${url}' end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.ok(times[1] - times[0] > 990, String(times));
});

test('a broken download waits for Retry-After before it continues', async (t) => {
  const project = new DownloadProject(t);
  const times = [];
  await project.prepare((request, response, count) => {
    times.push(performance.now());
    if (count === 1) response.writeHead(503, { 'Retry-After': 1 }).end();
    else send(request, response, { stop: count === 0 && 'close' });
  });
  await project.exits(0, 'run', 'r.lua');
  project.assertFile(FILE);
  assert.ok(times[2] - times[1] > 990, String(times));
});

test('a JSON media type may have any case, and spaces before its parameters', async (t) => {
  const project = new DownloadProject(t);
  const types = ['Application/JSON', 'application/json ; charset=UTF-8', 'application/problem+JSON', 'text/plain; a=b+json'];
  const url = await project.listen((_, response, count) => response.writeHead(200, { 'Content-Type': types[count] }).end('7'));
  project.recipe(`step('get', function()
    for _, expected in ipairs { 7, 7, 7, false } do assert((http.get('${url}').value or false) == expected) end
  end)`);
  await project.exits(0, 'run', 'r.lua');
});

test('nomad.stop_job prints that it cannot check the other namespaces', async (t) => {
  const project = new DownloadProject(t);
  const url = await project.listen((request, response) => {
    if (request.url.includes('/versions')) response.writeHead(404).end('job versions not found');
    else response.writeHead(request.url.endsWith('namespace=default') ? 200 : 503).end('[]');
  });
  project.recipe(`step('stop', function() require('nomad').stop_job { 'web', address = '${url}' } end)`);
  await project.expect(0, /cannot look for the job in other namespaces: .*503/);
});

test('a raw body is sent without a Content-Type', async (t) => {
  const project = new DownloadProject(t);
  const url = await project.listen((_, response) => response.end());
  project.recipe(`step('post', function() http.post { '${url}', body = 'a=1' } end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.equal(project.requests[0]['content-type'], undefined);
});

for (const [code, message] of [[4, 'not processed in 2s'], [5, 'not processed: a missing nonce or insufficient funds']]) {
  test(`error ${code} of eth_sendRawTransactionSync is an unknown outcome`, async (t) => {
    const project = new DownloadProject(t);
    const error = { code, message, data: `0x${'ab'.repeat(32)}` };
    const url = await project.listen((_, response) => response.end(JSON.stringify({ jsonrpc: '2.0', id: 1, error })));
    project.recipe(`local jsonrpc = require 'jsonrpc'
      step('pay', { retry = { initial = '10ms' } }, function() jsonrpc.call { '${url}', 'eth_sendRawTransactionSync', params = { '0x02' } } end)`);
    await project.exits(11, 'run', 'r.lua');
    await project.exits(11, 'resume');
    assert.equal(project.requests.length, 1);
  });
}

test('a request asks for an uncompressed body, and decompresses JSON', async (t) => {
  const project = new DownloadProject(t);
  const url = await project.listen((request, response) => {
    const compresses = request.url === '/always' || request.headers['accept-encoding'] !== 'identity';
    response.writeHead(200, { 'Content-Type': 'application/json', ...(compresses && { 'Content-Encoding': 'gzip' }) });
    response.end(compresses ? gzipSync('{ "a": 1 }') : '{ "a": 1 }');
  });
  const run = (exit, code) => {
    project.recipe(`local url = '${url}' step('get', function() ${code} end)`);
    return project.exits(exit, 'run', 'r.lua');
  };
  assert.doesNotMatch(await run(0, 'assert(http.get(url).value.a == 1)'), /warning/);
  assert.doesNotMatch(await run(0, `assert(http.get { url, headers = { ['accept-encoding'] = 'gzip' }, decode = 'text' }.base64)`), /warning/);
  assert.doesNotMatch(await run(0, `assert(http.get(url .. '/always').value.a == 1)`), /warning/);
  await run(0, `assert(http.get { url .. '/always', decode = 'json' }.value.a == 1)`);
});
