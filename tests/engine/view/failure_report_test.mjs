// The rows and commands of a failure's report.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import test from 'node:test';

import { Project } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

function projectWith(t, steps) {
  const project = new Project(t);
  project.write('r.lua', `local sh = require('process').sh\n${steps}`);
  return project;
}

test('an error in a helper also has the line of its step', async (t) => {
  const report = (call) => projectWith(t, `local function helper() sh 'false' end
    step('a', function()\n${call} end)`).exits(1, 'run', 'r.lua');
  assert.match(await report('helper()'), /at +r.lua:2 .*\n +in step +r.lua:3 /);
  assert.doesNotMatch(await report("sh 'false'"), /in step/);
});

async function screenOf(t, steps, code = 1) {
  const terminal = new TerminalRun(projectWith(t, steps), ['run', 'r.lua'], 'tree', { columns: 100, rows: 40 });
  await terminal.expect(`exit ${code}.`);
  return terminal.screen;
}

test("a terminal states a cause once: in the report, or else in the step's line", async (t) => {
  const screen = await screenOf(t, `pcall(step, 'caught', function() fail('first' .. ' cause') end)
    step('outer', function() step('inner', function() fail('second' .. ' cause') end) end)`);
  assert.match(screen, /caught .*RB1212 first cause/);
  assert.match(screen, /inner .*RB1212\n.*outer .*RB1212\n[^]*why +second cause/);
  assert.equal(screen.match(/second cause/g).length, 1, screen);
});

test('a terminal quotes few lines of output, and none that the message has', async (t) => {
  const screen = await screenOf(t, `step('a', function()
    sh { 'seq -f line%g 30 >&2; echo "Error: disk is $(echo full)" >&2; echo in /srv: >&2; echo end >&2', reads = true }
    fail('the copy failed: disk is ' .. 'full: in /srv' .. ': see df') end)`);
  assert.deepEqual(screen.match(/line\d+/g), ['line24', 'line25', 'line26', 'line27', 'line28', 'line29', 'line30']);
  assert.deepEqual(screen.match(/disk is full|in \/srv:/g), ['disk is full', 'in /srv:']);
});

test('the source of an error takes one row, and shows the call', async (t) => {
  const name = 'a step with a name that is long enough to fill most of the row';
  const screen = await screenOf(t, `step('${name}', function() require('fs').read('missing' .. ('${'x'.repeat(90)}'):sub(1, 1)) end)`);
  const [row] = screen.match(/.*at +r\.lua:2 +\.\.\. require\('fs'\)\.read.*/) ?? assert.fail(screen);
  assert.ok(row.length < 100, row);
});

test('the output that stays does not begin in the middle of a sentence', async (t) => {
  const screen = await screenOf(t, String.raw`step('a', function() sh [[seq 20; printf 'It all\nshould work.\n\nOne\nTwo\nThree\n']] end)`, 0);
  assert.match(screen, /23 earlier lines omitted.*\n.*One\n.*Two\n.*Three\n/);
});

test('the last line names the command with the other choices, and status states the cause once', async (t) => {
  const project = projectWith(t, "step('a', function() sh 'true' end) step('b', function() require('fs').read 'missing' end)");
  const output = await project.exits(1, 'run', 'r.lua', '--state', 'elsewhere');
  const [, command] = /^Next:\n[^]*^More choices: runbook (status .*)\n$/m.exec(output) ?? assert.fail(output);
  const status = await project.exits(0, ...command.split(' '));
  assert.match(status, /runbook skip /);
  assert.doesNotMatch(status, /More choices/);
  assert.equal(status.match(/missing/g).length, 1, status);
});

test('a response is quoted only if the message lacks part of it, and 400 is not to be expected', async (t) => {
  let body = '{\n  "message": "no such plan"\n}\n';
  const server = createServer((_, response) => response.writeHead(400).end(body)).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const project = projectWith(t, `step('a', function() require('http').get 'http://127.0.0.1:${server.address().port}' end)`);
  const report = (await project.exits(1, 'run', 'r.lua')).split('\nRB0704')[1];
  assert.equal(report.match(/no such plan/g).length, 1, report);
  assert.doesNotMatch(report, /expect =/);
  body = `${'word '.repeat(100)}\nthe cause`;
  assert.match(await project.exits(1, 'resume'), /^ +the cause$/m);
});

test('only a cancellation without a new run leaves nothing to do', async (t) => {
  const project = projectWith(t, "step('a', function() fail 'no' end)");
  await project.exits(1, 'run', 'r.lua');
  assert.match(await project.exits(1, 'run', 'r.lua', '--restart'), /Cancelled permanently.*new run\.\n/);
  assert.match(await project.exits(0, 'cancel', '@last'), /Nothing is left to do/);
});
