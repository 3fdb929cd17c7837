// http.download continues a broken transfer, and never joins two versions of a file.
// DOWNLOAD_CASES=208 tries every damaged Content-Range.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { Random, seed } from '../support/random.mjs';
import { CUT, DownloadProject, FILE, OTHER, VERIFIED, send } from './download_project.mjs';

const REST = `bytes=${CUT}-`;
const OLD_DATE = { 'Last-Modified': 'Mon, 01 Jan 2024 00:00:00 GMT' };
const without = (name, request) => ({ headers: { ...request.headers, [name]: undefined } });

/** Answers a range request with these headers and data of another file, and any other request correctly. */
const wrongRange = (status, headers) => (request, response) => {
  if (!request.headers.range) return send(request, response);
  response.writeHead(status, { ETag: '"v1"', ...headers }).end(OTHER.subarray(CUT));
};

// The first response has `headers` and breaks off. `later` answers the other requests.
const CASES = {
  'a strong ETag': { ranges: [REST] },
  'an old Last-Modified': { headers: OLD_DATE, ranges: [REST] },
  'a checksum without a validator': { headers: {}, options: VERIFIED, ranges: [REST] },
  'no validator': { headers: {}, ranges: ['all'] },
  'a weak ETag': { headers: { ETag: 'W/"v1"', ...OLD_DATE }, ranges: ['all'] },
  'a recent Last-Modified': { headers: { 'Last-Modified': new Date(Date.now() + 1e6).toUTCString() }, ranges: ['all'] },
  'a server that ignores Range': { later: (q, r) => send(without('range', q), r), ranges: [REST] },
  'a changed file': { later: (q, r) => send(q, r, { body: OTHER, headers: { ETag: '"v2"' } }), ranges: [REST], file: OTHER },
  'a changed file on a server that ignores If-Range': {
    later: (q, r) => send(without('if-range', q), r, { body: OTHER, headers: { ETag: '"v2"' } }),
    ranges: [REST, 'all'],
    file: OTHER,
  },
  'a change that only the checksum reveals': {
    later: wrongRange(206, { 'Content-Range': 'bytes 100000-299999/300000' }),
    options: VERIFIED,
    ranges: [REST, 'all'],
  },
  'a redirect to another file with the same validator': {
    later: (q, r) => (q.url === '/f' ? r.writeHead(302, { Location: '/new' }).end() : send(q, r, { body: OTHER })),
    ranges: [REST, REST, 'all', 'all'],
    file: OTHER,
  },
  'status 416': { later: wrongRange(416, {}), ranges: [REST, 'all'] },
  'a wrong offset': { later: wrongRange(206, { 'Content-Range': 'bytes 0-199999/300000' }), ranges: [REST, 'all'] },
  'a wrong total': { later: wrongRange(206, { 'Content-Range': 'bytes 100000-299999/300001' }), ranges: [REST, 'all'] },
  'a body longer than its range': { later: wrongRange(206, { 'Content-Range': 'bytes 100000-100009/300000' }), ranges: [REST, 'all'] },
  'an encoded range': {
    later: wrongRange(206, { 'Content-Range': 'bytes 100000-299999/300000', 'Content-Encoding': 'gzip' }),
    ranges: [REST, 'all'],
  },
  'a server that limits ranges': {
    later: (q, r, n) => {
      r.writeHead(206, { ETag: '"v1"', 'Content-Range': `bytes ${n * CUT}-${(n + 1) * CUT - 1}/${FILE.length}` });
      r.end(FILE.subarray(n * CUT, (n + 1) * CUT));
    },
    ranges: [REST, 'bytes=200000-'],
  },
};

describe('after a broken connection', { concurrency: 3 }, () => {
  for (const [name, { headers, options, later, ranges, file = FILE }] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = new DownloadProject(t);
      await project.prepare((q, r, n) => (n > 0 && later ? later(q, r, n) : send(q, r, { headers, stop: n === 0 && 'close' })), options);
      await project.expect(0, /get/);
      project.assertFile(file);
      assert.deepEqual(project.ranges(), ['all', ...ranges]);
    });
  }
});

test('a randomly damaged Content-Range never lets wrong data in', async (t) => {
  const project = new DownloadProject(t);
  const valid = 'bytes 100000-299999/300000';
  const pieces = ['', '-', '/', '*', ' x', '9'.repeat(25), '+', ','];
  const all = [...valid].flatMap((old, at) => pieces.map((piece) => valid.slice(0, at) + piece + valid.slice(piece === old ? at : at + 1)));
  const damaged = new Random(seed, 'ranges').sample(all, Number(process.env.DOWNLOAD_CASES ?? 12));
  const url = await project.listen((request, response) => {
    const number = Number(request.url.slice(1));
    const isFirst = !project.exists(`seen${number}`);
    project.write(`seen${number}`, '');
    if (isFirst) send(request, response, { stop: 'close' });
    else wrongRange(206, { 'Content-Range': damaged[number - 1] })(request, response);
  });
  project.recipe(`step('get', function()
    for number, range in ipairs { '${damaged.join("', '")}' } do
      assert(http.download('${url}/' .. number, 'file').changed == (number == 1), range)
    end
  end)`);
  await project.expect(0, /get/);
  project.assertFile(FILE);
});
