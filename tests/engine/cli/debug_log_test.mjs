// RUNBOOK_LOG=debug traces commands, requests, probes and commits, without secrets.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { createServer } from 'node:http';
import { test } from 'node:test';
import { Project } from '../../support/project.mjs';

const TOKEN = 'hunter-two-secret';
const COMMAND = "step('say', function() return require('process').run { 'sh', '-c', 'echo ${RUNBOOK_LOG:-unset} >seen' } end)";

/** Starts a server that responds to every request as a JSON-RPC node, and returns its URL. */
async function serve(project) {
  const server = createServer((request, response) => response.end('{"jsonrpc":"2.0","id":1,"result":"0x1"}'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  project.defer(() => server.close());
  return `http://127.0.0.1:${server.address().port}`;
}

test('commands and commits are logged to stderr, and commands do not inherit the setting', async (t) => {
  const project = new Project(t, { RUNBOOK_LOG: 'DEBUG' });
  project.write('r.lua', COMMAND);
  const { code, output, stdout } = await project.runbook('run', 'r.lua', '--output', 'json');
  assert.equal(code, 0, output);
  assert.match(output, /^\d{4}-\S+Z \[debug\] process (\d+) started for step "say": sh -c 'echo .*process \1 finished: exit status 0 \(\d+ ms\)/ms);
  assert.match(output, /\[debug\] commit of events \d+ to \d+ \([\d.]+ ms\):.* step\.finished "say"/);
  assert.doesNotMatch(stdout, /\[debug\]/);
  assert.equal(project.read('seen'), 'unset\n');
});

test('requests are logged without secrets, headers or bodies', async (t) => {
  const project = new Project(t, { RUNBOOK_LOG: 'debug', TOKEN, WORD: 'onlyletters' });
  const url = await serve(project);
  project.write('r.lua', `
    local p = recipe { params = { token = param.secret { env = 'TOKEN' }, word = param.secret { env = 'WORD' } } }
    step('call', function() return require('jsonrpc').call { url = '${url}/v3/' .. p.token, method = 'eth_chainId' } end)
    step('get', function()
      return require('http').get { url = '${url}/' .. p.word .. '?key=' .. p.token, headers = { ['X-Note'] = 'private' } }.status
    end)`);
  const { code, output } = await project.runbook('run', 'r.lua');
  assert.equal(code, 0, output);
  assert.match(output, /request (\d+): POST http:\/\/127\.0\.0\.1:\d+\/v3\/… \(eth_chainId\)\n.*request \1: status 200, 39 bytes/s);
  assert.match(output, /request \d+: GET http:\S+\/…\?key=/);
  assert.doesNotMatch(output, new RegExp(`${TOKEN}|onlyletters|private|0x1`));
});

test('the probe of an interrupted call is logged with its result', async (t) => {
  const project = new Project(t, { RUNBOOK_LOG: 'debug' });
  project.write('r.lua', `step('pay', function() require('process').run { 'sh', '-c', 'kill -9 $PPID' } end)`);
  await project.runbook('run', 'r.lua');
  const { output } = await project.runbook('resume');
  assert.match(output, /probe of step "pay" started\n.*probe of step "pay": unknown/s);
});

test('RUNBOOK_LOG_FILE receives the log, and only its owner can read it', async (t) => {
  const project = new Project(t, { RUNBOOK_LOG: 'debug', RUNBOOK_LOG_FILE: 'trace.log' });
  project.write('r.lua', COMMAND);
  assert.doesNotMatch((await project.runbook('run', 'r.lua')).output, /\[debug\]/);
  assert.match(project.read('trace.log'), /process \d+ started/);
  assert.equal(statSync(project.path('trace.log')).mode & 0o777, 0o600);
});

test('a wrong setting is reported and does not stop the run', async (t) => {
  for (const [env, warning] of [
    [{ RUNBOOK_LOG: '1' }, /^warning: ignoring RUNBOOK_LOG=1: use debug/m],
    [{ RUNBOOK_LOG: 'debug', RUNBOOK_LOG_FILE: 'absent/trace.log' }, /cannot open RUNBOOK_LOG_FILE.*process \d+ started/s],
  ]) {
    const project = new Project(t, env);
    project.write('r.lua', COMMAND);
    const { code, output } = await project.runbook('run', 'r.lua');
    assert.equal(code, 0, output);
    assert.match(output, warning);
  }
});
