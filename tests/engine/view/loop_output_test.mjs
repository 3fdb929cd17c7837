// What the real program prints about loops and called recipes, and whether the suggested commands work.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

/** Returns the suggested commands, without the program's name and the run's id. */
function suggested(output) {
  const commands = output.slice(output.lastIndexOf('\nNext')).matchAll(/^ +runbook (\w+) \S+(.*?)$/gm);
  return [...commands].map(([, verb, rest]) => verb + rest.trimEnd());
}

const LOOP = `local process = require 'process'
local function roll()
  each('roll', { 'a', 'b', 'c' }, { batches = { 1, 2 }, max_failures = 1, limit = true }, function(host)
    step('restart', function() process.run { 'test', '!', '-e', host .. '.down', idempotent = true } end)
  end)
end
`;

test('tolerated failures lead to --retry-failed, and to a plain resume once they are settled', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `${LOOP}roll()`);
  project.write('b.down', '');
  const output = await project.exits(1, 'run', 'r.lua');
  assert.match(output, /tolerated +roll\/b failed within max_failures/);
  assert.match(output, /end +failed exit=1 next="runbook resume \S+ --retry-failed"/);
  assert.match(output, /runbook logs \S+ roll\/b\/restart\n/);
  for (const text of [output, await project.exits(0, 'status', '@last')]) {
    assert.equal(suggested(text)[0], 'resume --retry-failed');
    assert.ok(!suggested(text).includes('resume'), text);
  }
  await project.exits(0, 'skip', '@last', 'roll/b', '--reason', 'retired');
  assert.deepEqual(suggested(await project.exits(0, 'status', '@last')), ['resume', 'run --restart']);
  await project.exits(0, 'resume', '@last');
});

test('a tolerated failure is not shown as the cause of a later error', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `${LOOP}step('all', roll)\nerror 'a typo'`);
  project.write('b.down', '');
  const output = await project.exits(1, 'run', 'r.lua');
  assert.match(output, /note +failed earlier within max_failures: all\/roll\/b\n/);
  assert.deepEqual(suggested(output), ['resume', 'resume --retry-failed', 'run --restart']);
  assert.doesNotMatch(output, /Continues at|also +all/);
  project.write('r.lua', `${LOOP}step('all', roll)`);
  await project.sh('rm b.down');
  assert.doesNotMatch(await project.exits(0, 'resume', '@last', '--retry-failed'), /rewind|tolerated/);
});

test('a limit without a match leads to a corrected pattern', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `${LOOP}roll()`);
  const output = await project.exits(2, 'run', 'r.lua', '--limit', 'x');
  assert.deepEqual(suggested(output), ['resume --limit PATTERN', 'cancel']);
  await project.exits(0, 'resume', '@last', '--limit', 'a');
});

test('errors from a called recipe say what to do before the resume', async (t) => {
  const project = new Project(t);
  project.write('child.lua', `recipe { params = { v = { type = 'string', required = true } } }
step('one', function() end)
step('two', function() error 'down' end)`);
  project.write('r.lua', "run_recipe('child', {}) -- runbook: ignore");
  assert.match(await project.exits(2, 'run', 'r.lua'), /RB0103[^]*Continues after you correct the parameters/);
  project.write('r.lua', "run_recipe('child', { v = 'old' })");
  await project.exits(1, 'resume', '@last');
  project.write('r.lua', "run_recipe('child', { v = 'new' })");
  assert.match(await project.exits(12, 'resume', '@last'), /RB0108[^]*Continues after you restore the old value/);
});

test('the tree shows the progress of a loop, without the items of an earlier session in its estimate', async (t) => {
  const project = new Project(t, { TERM: 'xterm' });
  project.write('r.lua', `local process = require 'process'
local list = {}
for i = 1, 50 do list[i] = i end
each('roll', list, { max_failures = 1, jobs = 1 }, function(i)
  if i == 2 then error 'down' end
  if i == 41 then process.run { 'sh', '-c', 'test -e waits || { touch waits; kill -9 $(cat pid); }; sleep 60', idempotent = true } end
end)`);
  await project.start('sh', '-c', `echo $$ > pid; exec '${runbook}' run r.lua`).ended;
  const command = `stty cols 100 rows 24; echo $$ > pid; exec '${runbook}' resume @last`;
  const terminal = project.start('script', '-qfc', command, '/dev/null');
  try {
    await waitUntil(() => terminal.output.includes('40/50 · 1 failed'), { process: terminal });
  } finally {
    if (!terminal.hasEnded) await project.sh('kill $(cat pid)');
    await terminal.ended;
  }
  assert.doesNotMatch(terminal.output, / left/);
});
