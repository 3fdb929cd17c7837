// Steps that are appended to a recipe after its run has succeeded.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

const BASE = `local process = require 'process'
local function work(name) return function() process.sh('echo ' .. name .. ' >>ledger') end end
step('migrate', work 'migrate')
`;
const ANNOUNCE = "step('announce', work 'announce')\n";

async function succeeded(t, appended, base = BASE) {
  const project = new Project(t);
  project.write('r.lua', base);
  await project.exits(0, 'run', 'r.lua');
  project.write('r.lua', base + appended);
  return project;
}

const printedCommand = (output) => output.match(/runbook (resume .*--rerun.*)/)[1];

test('a plain resume names the new steps, and its command runs only those', async (t) => {
  const project = await succeeded(t, `${ANNOUNCE}each('warm up', { 'a', 'b' }, function(host) work(host)() end)
    group('checks', function() step('ping', work 'ping') end)
    for _, name in ipairs { 'x' } do step('check ' .. name, work(name)) end`);
  const output = await project.exits(0, 'resume', '@last');
  assert.match(output, /new steps: "announce", "warm up", "checks/);
  await project.exits(0, 'resume', '@last', '--rerun', 'announce', '--dry-run');
  assert.deepEqual(project.lines('ledger'), ['migrate']);
  await project.sh(`${runbook} ${printedCommand(output)}`);
  assert.deepEqual(project.lines('ledger'), ['migrate', 'announce', 'a', 'b', 'ping', 'x']);
  assert.match(await project.exits(0, 'resume', '@last'), /Nothing left to do/);
  for (const command of ['status', 'report', 'logs']) await project.exits(0, command, '@last');
});

test('all new steps run, unless --until stops the run', async (t) => {
  const project = await succeeded(t, `${ANNOUNCE}step('publish', work 'publish')`);
  const { output } = await project.runbook('resume', '@last', '--rerun', 'announce', '--until', 'announce');
  assert.match(output, /New steps of the recipe: "announce", "publish"/);
  assert.deepEqual(project.lines('ledger'), ['migrate', 'announce']);
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('ledger'), ['migrate', 'announce', 'publish']);
});

test('a mistyped name changes nothing', async (t) => {
  const project = await succeeded(t, ANNOUNCE);
  for (const flags of [[], ['--dry-run'], ['--rerun', 'announce']]) {
    assert.match(await project.exits(2, 'resume', '@last', '--rerun', 'anounce', ...flags), /RB0107[^]*did you mean announce/);
    assert.match(await project.exits(2, 'resume', '@last', '--rerun', 'other', ...flags), /RB0107/);
  }
  assert.deepEqual(project.lines('ledger'), ['migrate']);
  assert.match(await project.exits(0, 'resume', '@last'), /is done, but/);
});

test('--rerun does not start a new run', async (t) => {
  const project = new Project(t);
  project.write('r.lua', BASE + ANNOUNCE);
  assert.match((await project.runbook('run', 'r.lua', '--rerun', 'announce')).output, /RB0107/);
  assert.deepEqual(project.lines('ledger'), []);
});

test('a step that the run has omitted, or one before finished work, is not appended', async (t) => {
  const base = `${BASE}if env('NOTIFY', '') ~= '' then step('notify', work 'notify') end\n`;
  const project = await succeeded(t, '-- edited\n', base);
  assert.match(await project.exits(0, 'resume', '@last'), /Nothing left to do/);
  await project.exits(2, 'resume', '@last', '--rerun', 'notify');
  project.write('r.lua', base.replace("step('migrate'", `${ANNOUNCE}step('migrate'`));
  await project.exits(2, 'resume', '@last', '--rerun', 'announce');
  assert.deepEqual(project.lines('ledger'), ['migrate']);
});

test('a new step that a condition omits gets a warning', async (t) => {
  const project = await succeeded(t, `if env('NOTIFY', '') ~= '' then ${ANNOUNCE} end`);
  assert.match(await project.exits(0, 'resume', '@last', '--rerun', 'announce'), /ended without reaching "announce"/);
});

test('a finished finally handler runs again only if it is named, and a new one runs', async (t) => {
  const base = `${BASE}finally(work 'clean')\n`;
  for (const [flags, cleaned] of [[[], []], [['--rerun', 'finally/1'], ['clean']]]) {
    const project = await succeeded(t, `finally(work 'close')\n${ANNOUNCE}`, base);
    assert.match(await project.exits(0, 'resume', '@last'), /--rerun announce\n[^]*--rerun finally\/1/);
    const output = await project.exits(0, 'resume', '@last', '--rerun', 'announce', ...flags);
    assert.equal(output.includes('will not run again'), cleaned.length === 0, output);
    assert.deepEqual(project.lines('ledger'), ['migrate', 'clean', 'announce', 'close', ...cleaned]);
  }
});

test('after a kill, the run is unfinished, and a plain resume asks about the interrupted call', async (t) => {
  const project = await succeeded(t, `step('pay', function() process.sh 'echo pay >>ledger; sleep 60' end)\n${ANNOUNCE}`);
  const session = project.start(runbook, 'resume', '@last', '--rerun', 'pay', '--rerun', 'announce');
  await waitUntil(() => project.lines('ledger').includes('pay'));
  session.child.kill('SIGKILL');
  await session.ended;
  await project.exits(11, 'resume');
  await project.exits(0, 'mark', '@last', 'pay', 'call-done', '--reason', 'checked');
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('ledger'), ['migrate', 'pay', 'announce']);
});

test('a new step that fails is resumed like any other', async (t) => {
  const project = await succeeded(t, `step('check', function() process.run { 'test', '-e', 'up' } end)\n${ANNOUNCE}`);
  await project.exits(1, 'resume', '@last', '--rerun', 'check');
  project.write('up', '');
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('ledger'), ['migrate', 'announce']);
});
