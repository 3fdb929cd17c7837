// A project with a loopback server, for the tests of http.download.
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { Project, runbook } from '../support/project.mjs';
import { waitUntil } from '../support/wait.mjs';

export const sha256 = (bytes) => createHash('sha256').update(bytes).digest('hex');
export const FILE = randomBytes(300_000);
export const OTHER = randomBytes(FILE.length);
export const CUT = 100_000;
export const VERIFIED = `sha256 = '${sha256(FILE)}'`;
export const PART = '.file.runbook-part';

/** Responds as a correct server does. With `stop`, sends `cut` bytes and then 'close's the connection or 'hang's. */
export function send(request, response, { body = FILE, headers = { ETag: '"v1"' }, stop, cut = CUT } = {}) {
  const { range, 'if-range': condition } = request.headers;
  const isRange = range && (!condition || condition === (headers.ETag ?? headers['Last-Modified']));
  const first = isRange ? Number(range.match(/\d+/)[0]) : 0;
  const rest = body.subarray(first);
  const contentRange = isRange && { 'Content-Range': `bytes ${first}-${body.length - 1}/${body.length}` };
  response.writeHead(isRange ? 206 : 200, { 'Content-Length': rest.length, ...contentRange, ...headers });
  if (!stop) response.end(rest);
  else response.write(rest.subarray(0, cut), () => stop === 'close' && response.socket.end());
}

export class DownloadProject extends Project {
  requests = [];

  /** Starts a server and returns its URL. `handler` also gets the number of earlier requests. */
  async listen(handler) {
    const server = createServer((request, response) => handler(request, response, this.requests.push(request.headers) - 1));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.defer(() => {
      server.close();
      server.closeAllConnections();
    });
    return `http://127.0.0.1:${server.address().port}`;
  }

  recipe(body) {
    this.write('r.lua', `local fs, http = require 'fs', require 'http'\n${body}`);
  }

  /** Writes a recipe that downloads from a new server to `file`. */
  async prepare(handler, options = '') {
    const url = await this.listen(handler);
    this.recipe(`output(step('get', function() return http.download { '${url}/f', 'file', ${options} } end))`);
  }

  async expect(code, pattern, ...args) {
    const result = await this.runbook(...(args.length > 0 ? args : ['run', 'r.lua']));
    assert.equal(result.code, code, result.output);
    assert.match(result.output.replace(/\s+/g, ' '), pattern);
    return result;
  }

  /** Starts the recipe, and returns when the partial file has CUT bytes. */
  async startUntilCut() {
    const run = this.start(runbook, 'run', 'r.lua');
    this.defer(() => run.child.kill('SIGKILL'));
    await waitUntil(() => this.exists(PART) && fs.statSync(this.path(PART)).size === CUT, { process: run });
    assert.ok(!run.hasEnded, run.output);
    return run;
  }

  ranges() {
    return this.requests.map((headers) => headers.range ?? 'all');
  }

  /** Asserts the content of the destination, and that no partial file is left. */
  assertFile(content) {
    assert.equal(sha256(fs.readFileSync(this.path('file'))), sha256(content));
    assert.deepEqual(fs.readdirSync(this.root).filter((name) => name.includes('.runbook-')), []);
  }
}

/**
 * Runs `body(project, seconds)`, whose download has that stall timeout and must succeed. A busy machine can delay the test's own
 * server beyond a short timeout, so a stall repeats the test with a longer one. A stall that occurs with every timeout fails the test.
 */
export async function withStallTimeout(t, body) {
  for (const seconds of [1, 4]) {
    try {
      return await body(new DownloadProject(t), seconds);
    } catch (error) {
      if (!error.message.includes('no data received')) throw error;
      t.diagnostic(`stalled with a timeout of ${seconds} s`);
    }
  }
  return body(new DownloadProject(t), 15);
}
