// Skips, marks and results end only by a command that names them, and repetitions are announced.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { RepairProject } from './repair_project.mjs';

const FAILING = `step('pay', function() sh 'echo paid >>ledger; test -e ok' end) gate 'go'`;
const KILLED = `step('pay', function() sh 'echo paid >>ledger; test -e ok || kill -9 $PPID' end) gate 'go'`;
const DECISIONS = [
  ['mark @last pay done', FAILING, 1, /already took effect[^:]*: pay marked done/],
  ['mark @last pay failed', KILLED, 137, /may have taken effect[^:]*: pay process\.sh/],
  ['skip @last pay', KILLED, 137, /may have taken effect[^:]*: pay process\.sh/],
];

for (const [decision, body, exit, listed] of DECISIONS) {
  test(`after ${decision}, a repetition is listed and needs --yes`, async (t) => {
    const project = new RepairProject(t, body);
    await project.run(exit);
    await project.exits(0, `runbook ${decision} --reason x; touch ok`);
    const output = await project.refuses(2, 'runbook resume --from pay');
    assert.match(output, listed);
    assert.doesNotMatch(output, /No finished non-idempotent/);
    assert.match(await project.refuses(12, 'runbook run r.lua --restart'), listed);
    await project.exits(10, 'runbook resume --from pay --yes');
    assert.equal(project.ledger(), 'paid paid');
  });
}

test('the rewind of a failed non-idempotent command needs --yes', async (t) => {
  const project = new RepairProject(t, FAILING);
  await project.run(1);
  assert.match(await project.exits(2, 'touch ok; runbook resume --from pay'), /may have taken effect/);
  await project.exits(10, 'runbook resume --from pay --yes');
});

test('the command that a skip prints for a failed command continues the step', async (t) => {
  const project = new RepairProject(t, FAILING);
  await project.run(1);
  const [command] = /runbook mark .* call-done/.exec(await project.exits(0, 'runbook skip @last pay --reason x'));
  await project.exits(10, `${command} --reason x && runbook resume`);
  assert.equal(project.ledger(), 'paid');
});

test('--fresh names the work that it repeats, except in quiet output', async (t) => {
  const project = new RepairProject(t, `step('a', does 'a') gate 'go'`);
  await project.run(10);
  assert.match(await project.run(10, '--fresh'), /repeats non-idempotent work of the unfinished run \S+ "a"/);
  assert.doesNotMatch(await project.run(10, '--fresh --output quiet'), /repeats non-idempotent/);
});

test('--restart is not offered for a run that --fresh has started beside another', async (t) => {
  const project = new RepairProject(t, `step('a', does 'a') step('b', function() fail 'no' end)`);
  assert.match(await project.run(1), /--restart/);
  assert.doesNotMatch(await project.run(1, '--fresh'), /--restart/);
  assert.doesNotMatch(await project.exits(1, 'runbook resume'), /--restart/);
});

const HOSTS = `each('hosts', { 'web1', 'web2', 'web3' }, function(h) sh('test ' .. h .. ' != web2 -o -e ok; echo ' .. h .. ' >>ledger') end)`;
test('--rerun of a loop says that the skip of an item is kept', async (t) => {
  const project = new RepairProject(t, HOSTS);
  await project.run(1);
  assert.doesNotMatch(await project.exits(0, 'runbook skip @last hosts/web3 --reason x; touch ok'), /did you mean/);
  assert.match(await project.exits(0, 'runbook resume --rerun hosts'), /are kept, [a-z ]+: hosts\/web3 \(skipped\)/);
  assert.equal(project.ledger(), 'web1 web1 web2');
});

test('the skip of a loop or group that has not started applies to its steps', async (t) => {
  const project = new RepairProject(t, `step('build', function() sh { 'test -e ok', reads = true } end)
    each('deploy', { 'a', 'b' }, function(host) does(host)() end)
    group('notify', function() step('mail', does 'mail') end)
    parallel('warm', { x = does 'x' })
    group('other', function() step('last', does 'last') end)`);
  await project.run(1);
  for (const name of ['deploy', 'notify', 'warm']) await project.exits(0, `runbook skip @last ${name} --reason x`);
  await project.exits(0, 'touch ok; runbook resume --dry-run && runbook resume');
  assert.equal(project.ledger(), 'last');
});

test('--from lists the skip of a step that has not started, which mark suggests instead of itself', async (t) => {
  const project = new RepairProject(t, `step('first', does 'first') ${HOSTS}`);
  await project.run(1);
  assert.match(await project.refuses(2, 'runbook mark @last hosts/web3 done --reason x'), /"hosts\/web3" hint: .*can only be skipped/);
  await project.exits(0, 'runbook skip @last hosts/web3 --reason x');
  assert.match(await project.exits(0, 'runbook rewind @last --to first --yes'), /are kept.*: hosts\/web3 \(skipped\)/);
  assert.match(await project.exits(0, 'runbook status @last || true'), /Continues at first/);
});

const NESTED = `step('first', does 'first')
  step('outer', function()
    step('inner', function() sh 'test -e ok; echo inner >>ledger' end)
  end)
  gate 'go'`;

test('--from keeps a mark, and refuses a step inside it', async (t) => {
  const project = new RepairProject(t, NESTED);
  await project.run(1);
  await project.exits(0, 'runbook mark @last outer done --reason x; touch ok');
  assert.match(await project.exits(10, 'runbook resume --from first --yes'), /are kept.*: outer \(marked done\)/);
  for (const command of ['resume --rerun outer/inner', 'resume --from outer/inner --yes', 'rewind @last --to outer/inner --yes']) {
    assert.match(await project.refuses(2, `runbook ${command}`), /RB0126: .*mark \S+ outer not-done/);
  }
  assert.equal(project.ledger(), 'first first');
  await project.exits(10, 'runbook resume --rerun outer');
  assert.equal(project.ledger(), 'first first inner');
});

test('--from asks a skipped gate again, and reruns a step that skipped itself', async (t) => {
  const project = new RepairProject(t, `step('first', does 'first')
    step('maybe', function() if not fs.exists 'ok' then skip 'not needed' end; does 'maybe'() end)
    gate 'go'
    step('last', function() fail 'stop' end)`);
  await project.run(10);
  await project.exits(1, 'runbook skip @last go --reason x; runbook resume');
  await project.exits(10, 'touch ok; runbook resume --from first --yes');
  assert.equal(project.ledger(), 'first first maybe');
});

for (const decision of ['mark @last outer done', 'skip @last outer']) {
  const body = `step('outer', function() step('inner', function() sh 'echo inner >>ledger; kill -9 $$' end) end) step('last', does 'last')`;

  test(`${decision} applies to the interrupted command of a nested step`, async (t) => {
    const project = new RepairProject(t, body);
    await project.run(11);
    await project.exits(0, `runbook ${decision} --reason x && runbook resume --dry-run && runbook resume`);
    assert.equal(project.ledger(), 'inner last');
    assert.doesNotMatch(await project.exits(0, 'runbook status @last'), /no recorded outcome/);
  });

  test(`after ${decision} is withdrawn, that command's outcome is unknown again`, async (t) => {
    const project = new RepairProject(t, body);
    await project.run(11);
    await project.exits(0, `runbook ${decision} --reason x && runbook mark @last outer not-done --reason x`);
    assert.match(await project.exits(11, 'runbook resume'), /RB1207/);
    assert.equal(project.ledger(), 'inner');
  });
}

const CREATE = `local id = step('create', { undo = function(id) does('delete-' .. tostring(id))() end }, function() return 42 end)
  gate 'go'
  step('use', function() does('use-' .. tostring(id))() end)`;

for (const [flags, id] of [['', 42], ['--result 43', 43]]) {
  test(`mark done ${flags} of a finished step gives the result ${id}`, async (t) => {
    const project = new RepairProject(t, CREATE);
    await project.run(10);
    assert.match(await project.exits(0, `runbook mark @last create done --reason x ${flags}`), /its result \(42\) is (kept|replaced)/);
    await project.exits(0, 'runbook resume --approve go; runbook undo @last --yes');
    assert.equal(project.ledger(), `use-${id} delete-${id}`);
  });
}

for (const command of ['skip @last create', 'mark @last create failed']) {
  test(`${command} is refused for a step that has succeeded`, async (t) => {
    const project = new RepairProject(t, CREATE);
    await project.run(10);
    assert.match(await project.refuses(2, `runbook ${command} --reason x`), /RB0126: .*has already succeeded/);
  });
}

test('the report of a marked failure has a command for that step', async (t) => {
  const project = new RepairProject(t, NESTED);
  await project.run(1);
  await project.exits(0, 'runbook mark @last outer/inner failed --reason x; touch ok');
  assert.doesNotMatch(await project.exits(1, 'runbook resume'), /--rerun STEP/);
  assert.ok(project.suggestions().some((command) => command.includes('outer/inner call-done')), project.output);
  assert.match(project.suggestions()[0], /outer\/inner not-done/);
  await project.follow(0);
  await project.exits(10, 'runbook resume');
  assert.equal(project.ledger(), 'first inner');
});

test('the report of a marked failure in an undo continues the undo', async (t) => {
  const project = new RepairProject(t, `step('a', { undo = function() sh 'test -e ok; echo undo-a >>ledger' end }, does 'a')`);
  await project.run(0);
  await project.exits(1, 'runbook undo @last --yes');
  await project.exits(0, 'runbook mark @last undo/a failed --reason x; touch ok');
  assert.doesNotMatch(await project.exits(1, 'runbook undo @last'), /runbook resume/);
  await project.follow(0, 'undo/a');
  await project.exits(0, 'runbook undo @last');
  assert.equal(project.ledger(), 'a undo-a');
});

const HANDLED = `pcall(step, 'outer', function()
    step('inner', function() sh 'test -e ok && echo inner >>ledger' end)
  end)
  gate 'go'`;

test('a skip inside a step whose failure was handled is not withdrawn without effect', async (t) => {
  const project = new RepairProject(t, HANDLED);
  await project.run(10);
  await project.exits(0, 'runbook skip @last outer/inner --reason x; touch ok');
  const withdrawal = 'runbook mark @last outer/inner not-done --reason x';
  await project.refuses(2, withdrawal);
  const [, command] = /would not reach outer\/inner[^]*(runbook resume .*)/.exec(await project.exits(2, withdrawal));
  await project.exits(10, command);
  assert.equal(project.ledger(), 'inner');
});

test('the mark of a call inside a step whose failure was handled promises no retry', async (t) => {
  const project = new RepairProject(t, HANDLED);
  await project.run(10);
  const output = await project.exits(0, 'runbook mark @last outer/inner not-done --reason x');
  assert.match(output, /A plain resume would not reach outer\/inner/);
  assert.doesNotMatch(output, /retries/);
});

test('a nested failure that was handled does not change the exit code of a gate or of --until', async (t) => {
  await new RepairProject(t, HANDLED).run(10);
  const project = new RepairProject(t, HANDLED.replace("gate 'go'", "step('last', function() end) gate 'go'"));
  await project.exits(0, 'runbook run r.lua --until last');
});

const KEYED = `step('pay', function() sh { 'echo paid >>ledger', env = { KEY = uuid() }, idempotent = true } end)`;
const TOP_LEVEL_KEY = `local key = uuid() ${KEYED.replace('uuid()', 'key')}`;
const EARLIER_KEY = `local key = step('key', function() return uuid() end) ${KEYED.replace('uuid()', 'key')}`;
const BACKUP = `step('back up', function() sh { 'echo saved >>ledger', idempotent = true } end)
  step('migrate', function() sh { ':', idempotent = true } end)`;

for (const [what, body, risk] of [
  ['the key of a step', KEYED, /"pay" \(with a new uuid/],
  ['a key of the whole run', TOP_LEVEL_KEY, /"pay" \(with a new uuid/],
  ['the key of an earlier step', EARLIER_KEY, /"pay" \(with a new uuid/],
  ['a backup', BACKUP, /"back up" \(which would see the later changes of this run/],
]) {
  test(`--restart needs --yes to replace ${what}`, async (t) => {
    const project = new RepairProject(t, `${body} step('check', function() fail 'down' end)`);
    assert.match((await project.run(1)).replace(/\s+/g, ' '), risk);
    assert.match(await project.refuses(12, 'runbook run r.lua --restart'), risk);
    await project.exits(1, 'runbook run r.lua --restart --yes');
    assert.equal(project.lines('ledger').length, 2);
  });
}

test('--restart repeats other idempotent work unasked', async (t) => {
  const project = new RepairProject(t, `${KEYED.replace('uuid()', "'fixed'")} gate 'go'`);
  await project.run(10);
  await project.exits(10, 'runbook run r.lua --restart');
});

test('mark done --result null discards the result', async (t) => {
  const project = new RepairProject(t, `local value = step('a', function() return 'old' end) gate 'go'
    step('b', function() sh('echo ' .. tostring(value) .. ' >>ledger') end)`);
  await project.run(10);
  await project.exits(0, 'runbook mark @last a done --result null --reason x; runbook resume --approve go');
  assert.equal(project.ledger(), 'nil');
});

test('call-done does not make the failure of a later step count as handled', async (t) => {
  const project = new RepairProject(t, `step('pay', function() sh 'echo paid >>ledger; false' does 'receipt'() end)
    step('check', function() sh { 'test -e ok', reads = true } end)`);
  await project.run(1);
  await project.exits(1, 'runbook skip @last pay --reason x; runbook resume');
  await project.exits(0, 'runbook mark @last pay call-done --reason x');
  await project.exits(0, 'touch ok; runbook resume');
  assert.equal(project.ledger(), 'paid receipt');
});

test('--rerun of an earlier step, group or loop runs before the finished step, group or loop of --until', async (t) => {
  const project = new RepairProject(t, `step('first', does 'first') group('g', function() step('a', does 'a') end)
    each('loop', { 'x' }, function(item) does(item)() end) step('last', does 'last') gate 'go'`);
  await project.run(10);
  for (const [rerun, until] of [['g', 'last'], ['first', 'loop'], ['loop', 'last'], ['g', 'loop'], ['last', 'g']]) {
    await project.exits(0, `runbook resume --rerun ${rerun} --until ${until}`);
  }
  assert.equal(project.ledger(), 'first a x last a first x a');
});
