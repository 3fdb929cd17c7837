// Undo and cancel account for every side effect, whatever has happened to its step since.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { RepairProject } from './repair_project.mjs';

const UNDO = `local function undoes(name) return function(result) does('undo-' .. name .. '-' .. tostring(result))() end end
  local function counts(name) return function() does(name)(); return sh { 'grep -cx ' .. name .. ' ledger', reads = true }.text end end`;
const TWO_STEPS = `${UNDO}
  step('a', { undo = undoes 'a' }, counts 'a')
  step('b', { undo = undoes 'b' }, counts 'b')
  gate 'go'`;
const KILLED = `${UNDO} step('b', { undo = undoes 'b' }, function() sh 'echo b >>ledger; kill -9 $$' end)`;

test('an undo reverts rewound steps with their last results, but only with --include-failed', async (t) => {
  const project = new RepairProject(t, TWO_STEPS);
  await project.run(10);
  await project.exits(0, 'runbook rewind @last --to a --yes');
  assert.match(await project.exits(0, 'runbook undo @last --yes'), / a \(rewound.* b \(rewound.*--include-failed/);
  assert.equal(project.ledger(), 'a b');
  assert.match(await project.exits(0, 'runbook undo @last --yes --include-failed'), /Nothing is left to do/);
  assert.equal(project.ledger(), 'a b undo-b-1 undo-a-1');
});

test('an undo reaches the nested steps of a rewound step, but not past a discarded uuid', async (t) => {
  const nested = (first) => `${UNDO}
    step('outer', function()
      local id = ${first}
      step('inner', { undo = function() does('undo-' .. id)() end }, does 'inner')
    end)
    gate 'go'`;
  const project = new RepairProject(t, nested("sh 'echo 7'.text"));
  await project.run(10);
  await project.exits(0, 'runbook rewind @last --to outer --yes; runbook undo @last --yes --include-failed');
  assert.equal(project.ledger(), 'inner undo-7');

  const random = new RepairProject(t, nested('uuid()'));
  await random.run(10);
  await random.exits(0, 'runbook rewind @last --to outer --yes');
  assert.match(await random.refuses(12, 'runbook undo @last --yes --include-failed'), /RB1221/);
});

test('an undo reverts a skipped step that had started, and no step that was skipped in advance', async (t) => {
  const project = new RepairProject(t, `${KILLED} step('c', { undo = undoes 'c' }, does 'c')`);
  await project.run(11);
  await project.exits(0, 'runbook skip @last b --reason x; runbook skip @last c --reason x; runbook resume');
  assert.match(await project.exits(0, 'runbook undo @last --yes'), / b \(skipped\) To call/);
  await project.exits(0, 'runbook undo @last --yes --include-failed');
  assert.equal(project.ledger(), 'b undo-b-nil');
});

test('an undo reverts each execution with a different result, the latest first', async (t) => {
  const project = new RepairProject(t, TWO_STEPS);
  await project.run(10);
  await project.exits(10, 'runbook resume --from a --yes');
  assert.match(await project.exits(0, 'runbook undo @last --yes'), /Nothing is left to do/);
  assert.equal(project.ledger(), 'a b a b undo-b-2 undo-a-2 undo-b-1 undo-a-1');
});

test('a step whose once call was only replayed is undone once, with its latest result', async (t) => {
  const project = new RepairProject(t, `${UNDO}
    step('vm', { undo = undoes 'vm' }, function()
      does 'vm'()
      return step('configure', counts 'configure')
    end)`);
  await project.run(0);
  await project.exits(0, 'runbook resume @last --rerun vm/configure');
  assert.match(await project.exits(0, 'runbook undo @last --yes'), /Undone\. Not every .*: vm\/configure \(ran more than once\) $/);
  assert.equal(project.ledger(), 'vm configure configure undo-vm-2');
});

for (const [last, result] of [['done --result 2', 2], ['not-done', 1]]) {
  test(`a mistyped result is not undone after mark ${last}`, async (t) => {
    const project = new RepairProject(t, `${UNDO} step('a', { undo = undoes 'a' }, function() return 1 end) gate 'go'`);
    await project.run(10);
    await project.exits(0, `runbook mark @last a done --result 22 --reason x && runbook mark @last a ${last} --reason x`);
    await project.exits(0, 'runbook undo @last --yes --include-failed');
    assert.equal(project.ledger(), `undo-a-${result}`);
  });
}

test('--except leaves out every execution of its step', async (t) => {
  const project = new RepairProject(t, TWO_STEPS);
  await project.run(10);
  await project.exits(10, 'runbook resume --rerun b');
  await project.exits(0, 'runbook undo @last --yes --except b');
  assert.equal(project.ledger(), 'a b b undo-a-1');
});

const DEPLOY = `step('deploy', { undo = function(before) fs.write('live', before) end }, function()
    local before = fs.read 'live'
    fs.write('live', 'v2')
    return before
  end)
  gate 'go'`;

test('an undo after --rerun restores the first value', async (t) => {
  const project = new RepairProject(t, DEPLOY);
  project.write('live', 'v1');
  await project.run(10);
  await project.exits(10, 'runbook resume --rerun deploy');
  assert.match(await project.exits(0, 'runbook undo @last --yes'), /Nothing is left/);
  assert.equal(project.read('live'), 'v1');
});

test('equal results are undone once, and their steps are named', async (t) => {
  const project = new RepairProject(t, `step('file', { undo = does 'undo-file' }, function() fs.write('file', 'x') end)
    step('pay', { undo = does 'refund' }, does 'pay')`);
  await project.run(0);
  await project.exits(0, 'runbook resume @last --rerun file --rerun pay');
  const output = await project.exits(0, 'runbook undo @last --yes');
  assert.match(output, /Undone\. Not every execution .*: file \(ran more than once\) pay \(ran more than once\) $/);
  assert.equal(project.ledger(), 'pay pay refund undo-file');
});

test('an undo names a failed execution that followed the one that it reverts', async (t) => {
  const project = new RepairProject(t, `${UNDO}
    step('a', { undo = undoes 'a' }, function() fs.write(uuid(), 'x'); assert(not fs.exists 'bad'); return 1 end)`);
  await project.run(0);
  await project.exits(1, 'touch bad; runbook resume @last --rerun a');
  assert.match(await project.exits(0, 'runbook undo @last --yes --include-failed'), /Undone\. .*not undone.*: a \(failed\)/);
  assert.equal(project.ledger(), 'undo-a-1');
});

test('an undo offers --include-failed for the nested steps of an unfinished step', async (t) => {
  const project = new RepairProject(t, `step('host', { undo = does 'undo' }, function()
    step('drain', does 'drain')
    step('install', function() sh 'kill -9 $$' end)
  end)`);
  await project.run(11);
  const output = await project.exits(0, 'runbook undo @last --yes');
  assert.match(output, /not undone.* host\/drain host\/install \(unknown\) To call .*--include-failed/);
  assert.doesNotMatch(output, /no undo function/);
});

test('a mark without a result adds no call of the undo function', async (t) => {
  const project = new RepairProject(t, TWO_STEPS);
  await project.run(10);
  await project.exits(0, 'runbook rewind @last --to b --yes && runbook mark @last b done --reason x && runbook undo @last --yes');
  assert.equal(project.ledger(), 'a b undo-b-1 undo-a-1');
});

test('an undo does not print a credential of an earlier result', async (t) => {
  const project = new RepairProject(t, `local kubectl = require 'kubectl'
    step('read', { undo = does 'undo' }, function() return kubectl.get { 'deployment/web', context = 'c', namespace = 'n' }.spec.env end)`);
  project.install('kubectl', `case "$*" in
    *version*) echo '{"clientVersion":{"major":"1","minor":"34","gitVersion":"v1.34.3"}}' ;;
    *) echo '{"kind":"Deployment","metadata":{"name":"web","uid":"u"},"spec":{"env":{"password":"Hunter2-S3cr3t-'$$'"}}}' ;;
  esac`);
  await project.run(0);
  await project.exits(0, 'runbook resume @last --rerun read');
  const output = await project.exits(0, 'runbook undo @last --yes');
  assert.match(output, /read \{"password":.* read \{"password":/);
  assert.doesNotMatch(output, /Hunter2/);
});

test('an undo names a backup that was read again', async (t) => {
  const project = new RepairProject(t, `local before = step('read', function() return fs.read 'live' end)
    step('deploy', { undo = function() fs.write('live', before) end }, function() fs.write('live', 'v2') end)
    gate 'go'`);
  project.write('live', 'v1');
  await project.run(10);
  await project.exits(10, 'runbook resume --from read --yes');
  assert.match(await project.exits(2, 'runbook undo @last'), /only their new results: read \(was: v1; now: v2\)/);
});

test('undo, status and the report name the finished steps that have no undo function', async (t) => {
  const project = new RepairProject(t, `step('look', function() return fs.exists 'tag' end)
    step('tag', { undo = does 'untag' }, function() step('sign', does 'sign') end)
    step('push', does 'push')
    step('write', function() fs.write('file', 'x') end)
    manual 'announce'`);
  await project.run(0, '--approve announce');
  const output = await project.exits(0, 'runbook undo @last --yes');
  assert.equal(output.match(/their changes remain: push write announce /g).length, 2);
  assert.doesNotMatch(output, /Nothing is left/);
  assert.match(await project.exits(0, 'runbook status @last || true'), /not undone push write announce/);
  await project.exits(0, 'runbook report @last --format markdown');
  assert.match(project.output, /not undone.*3 steps: push, write, announce/);
});

for (const repair of ['mark @last b failed --reason x', 'skip @last b --reason x']) {
  test(`a cancel names an interrupted call after ${repair.split(' --')[0]}`, async (t) => {
    const project = new RepairProject(t, KILLED);
    await project.run(11);
    await project.exits(0, `runbook ${repair}`);
    const output = await project.exits(0, 'runbook cancel @last');
    assert.match(output, / in b was interrupted, and may have taken effect/);
    assert.doesNotMatch(output, /Nothing is left/);
  });
}

test('a cancel names rewound work, and has nothing left after not-done and reads', async (t) => {
  const project = new RepairProject(t, TWO_STEPS);
  await project.run(10);
  await project.exits(0, 'runbook rewind @last --to b --yes');
  assert.match(await project.exits(0, 'runbook cancel @last'), /does not revert the changes of: a, b .*runbook undo /);

  const harmless = new RepairProject(t, `step('look', function() return fs.exists 'x' end) ${KILLED}`);
  await harmless.run(11);
  await harmless.exits(0, 'runbook mark @last b not-done --reason x');
  assert.match(await harmless.exits(0, 'runbook cancel @last'), /Nothing is left to do/);
});

test('the undo step of a nested step is shown and typed with one "undo/"', async (t) => {
  const project = new RepairProject(t, `step('outer', { undo = does 'undo-outer' }, function()
    step('inner', { undo = function() sh 'exit 1' end }, does 'inner')
  end)`);
  await project.run(0);
  assert.doesNotMatch(await project.exits(1, 'runbook undo @last --yes'), /undo\/undo/);
  await project.follow(0, 'mark');
  await project.exits(0, 'runbook undo @last');
  assert.equal(await project.state(), 'undone');
});
