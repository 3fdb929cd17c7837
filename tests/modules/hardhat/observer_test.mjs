// The preload that observes transactions, with the HTTP clients of Node.js.
import assert from 'node:assert/strict';
import { createServer as createHttp2Server } from 'node:http2';
import test from 'node:test';
import { gzipSync } from 'node:zlib';

import { Project, top } from '../../support/project.mjs';
import { listen } from '../../support/traps.mjs';

const HASH = `0x${'ab'.repeat(32)}`;
const request = (method, id = 1) => ({ jsonrpc: '2.0', id, method, params: ['0x02'] });
const SEND = JSON.stringify(request('eth_sendRawTransaction'));
const post = (body) => `await (await fetch(url, { method: 'POST', body: ${JSON.stringify(body)} })).json();`;

/** Runs the code against a server that gives this response, and returns the log without its identifiers. */
async function observe(t, code, response = { jsonrpc: '2.0', id: 1, result: HASH }) {
  const project = new Project(t);
  const url = await listen(project, (_, __, reply) =>
    reply.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(JSON.stringify(response))));
  project.write('log', '');
  project.write('script.mjs', `import http from 'node:http';\nconst url = '${url}';\n${code}`);
  project.env.RUNBOOK_HARDHAT_SENDS = project.path('log');
  const { code: exit, output } = await project.start('node', '--require', `${top}modules/hardhat/observe_sends.cjs`, 'script.mjs').ended;
  assert.equal(exit, 0, output);
  return project.lines('log').map((line) => JSON.parse(line, (key, value) => (['send', 'answer'].includes(key) ? true : value)));
}

test('a request and its compressed response are logged', async (t) => {
  assert.deepEqual(await observe(t, post(SEND)), [{ send: true, raw: '0x02' }, { answer: true, hash: HASH }]);
});

test('only the sending requests of a batch are logged', async (t) => {
  const error = { code: -32000, message: 'insufficient funds' };
  const batch = JSON.stringify([request('eth_call', 1), request('eth_sendRawTransactionSync', 2)]);
  const responses = [{ jsonrpc: '2.0', id: 2, error }, { jsonrpc: '2.0', id: 1, result: HASH }];
  assert.deepEqual(await observe(t, post(batch), responses), [{ send: true, raw: '0x02' }, { answer: true, error }]);
});

test('the error of a later request with the same ID is not a rejection', async (t) => {
  const code = `await fetch(url, { method: 'POST', body: '${SEND}' });\n${post(JSON.stringify(request('eth_estimateGas')))}`;
  const response = { jsonrpc: '2.0', id: 1, error: { code: -32000, message: 'insufficient funds' } };
  assert.deepEqual(await observe(t, code, response), [{ send: true, raw: '0x02' }]);
});

test('a request that is split within its method is logged', async (t) => {
  const split = SEND.indexOf('_send');
  const code = `const sent = http.request(url, { method: 'POST', headers: { 'content-length': ${SEND.length} } }, (reply) => reply.resume());
    sent.write('${SEND.slice(0, split)}', () => sent.end('${SEND.slice(split)}'));`;
  assert.deepEqual(await observe(t, code), [{ send: true }]);
});

test('a request over HTTP/2 is logged', async (t) => {
  const server = createHttp2Server((incoming, reply) => incoming.resume().on('end', () => reply.end()));
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const code = `const session = (await import('node:http2')).connect('http://127.0.0.1:${server.address().port}');
    session.request({ ':method': 'POST' }).on('close', () => session.close()).resume().end('${SEND}');`;
  assert.deepEqual(await observe(t, code), [{ send: true, raw: '0x02' }]);
});

test('output, reads and refused connections are not logged', async (t) => {
  const code = `console.log('${SEND}'); console.error('${SEND}');
    ${post(JSON.stringify(request('eth_call')))}
    const closed = http.createServer().listen(0, '127.0.0.1', () => {
      const { port } = closed.address();
      closed.close(() => http.request({ host: '127.0.0.1', port, method: 'POST' }).on('error', () => {}).end('${SEND}'));
    });`;
  assert.deepEqual(await observe(t, code), []);
});
