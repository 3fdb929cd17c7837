// Empty lists and block ranges in the filter of eth.logs, on anvil.
import assert from 'node:assert/strict';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';

import { start } from '../../conformance/systems/eth.mjs';
import { Project } from '../../support/project.mjs';
import { DownloadProject } from '../download_project.mjs';

for (const [name, option] of [['address', 'address = list'], ['where.to', 'where = { to = list }']]) {
  test(`an empty list in ${name} is rejected`, async (t) => {
    const project = new Project(t);
    const { url } = await start(project);
    const run = (list, exit) => {
      project.write('r.lua', `local eth, list = require 'eth', require('json').decode '${JSON.stringify(list)}'
        step('read', function() eth.logs { 'Paid(address indexed to)', url = '${url}', from_block = 0, ${option} } end)`);
      return project.exits(exit, 'run', 'r.lua');
    };
    assert.doesNotMatch(await run([`0x${'1'.repeat(40)}`], 0), /warning/);
    assert.match(await run([], 1), new RegExp(`${name} is an empty list`));
  });
}

test("a range beyond a replica's head is requested again, and is not halved", async (t) => {
  const project = new DownloadProject(t);
  const { url: node } = await start(project);
  const post = async (body) => (await fetch(node, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) })).json();
  await post({ jsonrpc: '2.0', id: 1, method: 'anvil_mine', params: [8] });
  const ranges = [];
  const answer = (call) => call.method === 'eth_getLogs' && ranges.push(`${call.params[0].fromBlock}-${call.params[0].toBlock}`) <= 2
    ? { jsonrpc: '2.0', id: call.id, error: { code: -32602, message: 'block range extends beyond current head block' } }
    : post(call);
  const url = await project.listen(async (request, response) => {
    const body = await json(request);
    const answers = await (Array.isArray(body) ? Promise.all(body.map(answer)) : answer(body));
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(answers));
  });
  project.recipe(`step('read', function() require('eth').logs { 'Paid(address indexed to)', url = '${url}', from_block = 0, to_block = 8 } end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.deepEqual(ranges, ['0x0-0x8', '0x0-0x8', '0x0-0x8']);
});
