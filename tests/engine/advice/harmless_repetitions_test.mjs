// Whether a repetition is harmless depends on the order of the side effects, and never on names.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { advice, keeping } from '../../support/advice.mjs';
import { checkout, corrected } from '../files/inputs/checkout.mjs';

const RENDER = "step('<a>', function() change 'cp conf out' end)";
const READ = "local text = step('<a>', function() return fs.read 'conf' end)";
const MIGRATE = "step('<c>', function() change 'echo migrated >>db' end)";

// `<a>`, `<b>` and `<c>` are the names of steps, and `<file>` is that of a file.
const SCENARIOS = {
  'one change': [RENDER, true],
  'a read and then one change': [`${READ} step('<b>', function() change 'cp db <file>' end)`, true],
  'one export': [`${READ} step('<b>', function() process.sh { 'cat db', reads = true, stdout_file = '<file>' } end)`, true],
  'the items of one loop': ["each('<a>', { 'x', 'y' }, function(key) change('cp conf <file>.' .. key) end)", true],
  'a copy before a migration': [`${READ} step('<b>', function() change 'cp db <file>' end) ${MIGRATE}`, false],
  'an export before a migration': [`${READ} step('<b>', function() process.sh { 'cat db', reads = true, stdout_file = '<file>' } end) ${MIGRATE}`, false],
  'two changes in one step': [`${READ} step('<b>', function() change 'cp db <file>' change 'echo migrated >>db' end)`, false],
  'two changes in one item': [`each('<a>', { 'x' }, function() step('<b>', function() change 'cp conf <file>' end) ${MIGRATE} end)`, false],
  'a change after a loop': [`each('<a>', { 'x', 'y' }, function() change 'cp conf <file>' end) ${MIGRATE}`, false],
  'a failed change': [`${RENDER} step('<b>', function() change 'test -e online' end)`, false],
  'a value that was read before a change': [`${READ} step('<b>', function() return text .. fs.read 'db' end) ${MIGRATE}`, false],
};
const NAMES = [
  { a: 'first', b: 'second', c: 'third', file: 'other' },
  { a: 'restore', b: 'backup', c: 'snapshot', file: 'dump.bak' },
];

/** Returns the exit codes and the commands of a scenario, with placeholders for its steps. */
async function outcome(t, steps, names) {
  const project = await corrected(t, steps.replace(/<(\w+)>/g, (_, key) => names[key]), 'printf new >conf', { conf: 'old', db: 'rows' });
  const stop = await project.runbook('resume');
  const commands = advice(stop.output).map((line) => line
    .replace(/^runbook (\S+) \S+/, '$1')
    .replace(/ +#.*/, '')
    .replace(/\w+/g, (word) => Object.keys(names).find((key) => names[key] === word) ?? word)
    .trim());
  return { stop: stop.code, commands, from: (await project.runbook('resume', '--from', names.a)).code };
}

describe('renaming every step and file changes no exit code and no plan', { concurrency: 2 }, () => {
  for (const [name, [steps, isHarmless]] of Object.entries(SCENARIOS)) {
    test(name, async (t) => {
      const plain = await outcome(t, steps, NAMES[0]);
      assert.deepEqual(await outcome(t, steps, NAMES[1]), plain);
      assert.deepEqual([plain.stop, plain.from], [11, isHarmless ? 0 : 2]);
      assert.match(plain.commands.join('\n'), /^resume( --\w+ [abc]\S*)* --ANSWER [abc]\S*$/);
    });
  }
});

test('after a fix for the item that failed, the plan can keep the finished payments', async (t) => {
  const project = await checkout(t, "each('pay', { 'a', 'b', 'c' }, function(who) process.sh('sh pay ' .. who) end)",
    { pay: 'test $1 != c && echo $1 >>ledger.log' });
  await project.failAndCorrect({ pay: 'echo $1 >>ledger.log' });
  const report = await project.exits(11, 'resume');
  assert.match(report, /"pay" is outdated; it is not idempotent/);
  await project.follow(0, keeping(report));
  assert.deepEqual(project.lines('ledger.log'), ['a', 'b', 'c']);
});

test('a change still counts after a rewind has discarded its step', async (t) => {
  const project = await corrected(t, "step('copy', function() change 'cp conf out' end) step('migrate', function() change ':' end)", ':');
  await project.exits(0, 'rewind', '@last', '--to', 'migrate', '--yes');
  assert.match(await project.exits(2, 'resume', '--from', 'copy'), /"copy" ran before "migrate"/);
  assert.match(await project.exits(12, 'run', 'r.lua', '--restart'), /"copy" \(which would see the later changes of this run\)/);
});

test('an open manual step counts as a later change', async (t) => {
  const project = await checkout(t, "step('copy', function() change 'cp conf out' end) manual('migrate', { text = 'Migrate it' })");
  await project.exits(10, 'run', 'r.lua');
  assert.match(await project.exits(2, 'resume', '--from', 'copy'), /"copy" ran before "migrate"/);
});
