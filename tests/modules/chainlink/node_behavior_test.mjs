// Behavior of real Chainlink nodes that the mock node reproduces, and how the module handles it.
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';

const SETUP = `local node = require('chainlink').node {
  url = env 'NODE_URL', email = 'admin@chain.link', password = secret('node', { env = 'PASSWORD' }),
}
local function oracle(name, chain)
  return ([[type = "offchainreporting2"
schemaVersion = 1
name = "%s"
contractID = "0x01"
relay = "evm"
pluginType = "plugin"
relayConfig = { chainID = "%s" }
pluginConfig = {}]]):format(name, chain or '11155111')
end
local function rounds() return node:metrics { name = 'ocr3_committed_sequence_number' }.samples[1] end`;

async function startNode(t) {
  const project = new Project(t, { PASSWORD: 'a long node password', TOKEN: 'a-metrics-token' });
  const port = await project.serve([join(dirname(runbook), 'mock-chainlink-node')], ({ stdout }) => /^(\d+)\n/.exec(stdout)?.[1]);
  project.env.NODE_URL = `http://127.0.0.1:${port}`;
  const control = async (path, body) =>
    (await fetch(`${project.env.NODE_URL}/stand_in/${path}`, body && { method: 'POST', body: JSON.stringify(body) })).json();
  let runs = 0;
  const execute = async (status, code, ...command) => {
    project.write(`recipe${runs}.lua`, `${SETUP}\nstep('call', function() ${code} end)`);
    const result = await project.runbook(...command);
    assert.equal(result.code, status, result.output);
    return result.output;
  };
  return {
    fault: (fault) => control('faults', fault),
    change: (settings) => control('settings', settings),
    state: () => control('state'),
    run: (status, code) => execute(status, code, 'run', `recipe${++runs}.lua`),
    resume: (status, code) => execute(status, code, 'resume', '@last'),
  };
}

test('metrics show that a recreated oracle job commits nothing until the node restarts', async (t) => {
  const node = await startNode(t);
  await node.run(0, `node:create_job { toml = oracle 'first' }
    assert(rounds().value < rounds().value and not node:health().ready)
    node:delete_job { name = 'first' }
    node:create_job { toml = oracle 'second' }
    assert(not rounds() and #node:job { name = 'second' }.errors == 0)`);
  await node.fault({ kind: 'restart' });
  await node.run(0, `assert(rounds().labels.job_name == 'second')`);
  const output = await node.run(1, `node:replace_job { id = 2, toml = oracle 'third' }
    node:replace_job { id = 2, toml = oracle 'fourth' }`);
  assert.match(output, /already deleted job 2[^]*check the node's log/);
});

test('metrics are parsed, or reported as not readable', async (t) => {
  const node = await startNode(t);
  await node.change({ metrics_token: 'a-metrics-token' });
  for (const body of ['m_total 1\nm{a="x\\"},\\n\\\\",b=""} 1.5e+06 17\nm NaN\nm +Inf\n', '<html>Sign in</html>', 'm{a="x']) {
    await node.fault({ kind: 'status', status: 200, body });
  }
  await node.run(0, String.raw`local samples = node:metrics { name = 'm' }.samples
    assert(#samples == 3 and samples[1].value == 1500000 and samples[1].labels.a == 'x"},\n\\')
    assert(samples[2].value == nil and samples[3].value == nil)
    for _, reason in ipairs { 'text format', 'malformed', 'status 401' } do
      local result = node:metrics { name = 'm' }
      assert(result.readable == false and result.reason:find(reason), reason)
    end
    assert(node:metrics { name = 'm', token = secret('token', { env = 'TOKEN' }) }.readable)`);
});

test('a job that does not start fails its call, and a resume creates the corrected job', async (t) => {
  const node = await startNode(t);
  assert.match(await node.run(1, `node:create_job { toml = oracle('a', '1337') }`), /RB3407.*could not start the job.*relayer/s);
  assert.deepEqual((await node.state()).jobs, []);
  assert.doesNotMatch(await node.resume(0, `node:create_job { toml = oracle 'a' }`), /warning/);
  const replace = (chain) => `node:replace_job { id = 2, toml = oracle('b', ${chain}) }`;
  assert.match(await node.run(1, replace("'1337'")), /could not start the job.*already deleted job 2/s);
  await node.resume(0, replace('nil'));
  assert.equal((await node.state()).jobs.length, 1);
});

test('after a lost response, only a job with an error is an unknown outcome', async (t) => {
  const node = await startNode(t);
  await node.fault({ kind: 'drop_after', method: 'POST', path: '/v2/jobs', times: 2 });
  assert.doesNotMatch(await node.run(0, `node:create_job { toml = oracle 'a' }`), /warning/);
  assert.match(await node.run(11, `node:create_job { toml = oracle('b', '1337') }`), /job 2 exists, but may not have started/);
  await node.run(0, `assert(#node:jobs()[1].errors == 0 and #node:jobs { with_errors = true }[1].errors == 1)`);
});

test('replace_job keeps the old job if another job has the new name', async (t) => {
  const node = await startNode(t);
  const output = await node.run(1, `node:create_job { toml = oracle 'a' } node:create_job { toml = oracle 'b' }
    node:replace_job { id = 1, toml = oracle 'b' .. ' # edited' }`);
  assert.match(output, /already has a job with this name: job 2/);
  assert.equal((await node.state()).jobs.length, 2);
});

test('a spec is sent again while the node validates an earlier request', async (t) => {
  const node = await startNode(t);
  const body = JSON.stringify({ errors: [{ detail: 'failed to register loop: plugin already registered' }] });
  for (const method of ['POST', 'PUT']) {
    await node.fault({ kind: 'status', status: 400, method, path: '/v2/jobs', body });
  }
  await node.run(0, `node:create_job { toml = oracle 'a' } node:replace_job { id = 1, toml = oracle 'b' }`);
  const { counts } = await node.state();
  assert.deepEqual([counts.jobs_created, counts.jobs_replaced], [1, 1]);
});

test('Aptos keys without an account, runs without a state and unknown users are understood', async (t) => {
  const node = await startNode(t);
  await node.change({ version: '2.14.0' });
  const finishedAt = '2024-06-06T12:00:00Z';
  const data = [{ fatalErrors: [null], finishedAt }, { fatalErrors: [null, 'no data'], finishedAt }, { fatalErrors: null }]
    .map((attributes, id) => ({ id: String(id), attributes }));
  await node.fault({ kind: 'status', status: 200, path: '/v2/jobs/1/runs', body: JSON.stringify({ data }) });
  const output = await node.run(1, `assert(node:create_aptos_key().account == nil and node:aptos_keys()[1].public_key)
    local runs = node:runs { job = 1 }
    assert(runs[1].state == 'completed' and runs[2].state == 'errored' and runs[3].state == 'running')
    node:build_info { email = 'other@chain.link' }`);
  assert.match(output, /no user with this email address/);
});
