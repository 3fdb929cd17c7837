// The answers for outdated steps, and edits of their code.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { TerminalRun } from '../../../support/terminal_run.mjs';
import { serve, status } from '../../web/server.mjs';
import { checkout, corrected } from './checkout.mjs';
import { advice, applying, flagsOf, keeping } from './project.mjs';

const BUILD = "step('build', function() change 'cat conf >out' end)";
const UPLOAD = "step('upload', function() change 'cp out live' end)";
const PAY = "step('pay', function() process.sh 'echo paid $(cat out) >>paid' end)";

const PAYEES = `local names = step('list', function() return process.sh { 'cat payees', decode = 'lines', reads = true }.value end)
each('pay', names, function(name) assert(name ~= 'typo', 'invalid address') process.sh('echo ' .. name .. ' >>paid') end)`;

test('a corrected list is read again, and nobody is paid twice', async (t) => {
  const project = await checkout(t, PAYEES, { payees: 'ada\ntypo\n' });
  await project.failAndCorrect({ payees: 'ada\nbob\n' });
  const rerun = applying(await project.exits(11, 'resume'));
  assert.equal(flagsOf(rerun), '--rerun list');
  await project.follow(0, rerun);
  assert.deepEqual(project.lines('paid'), ['ada', 'bob']);
});

test('a paid item whose key was corrected is not paid again unasked', async (t) => {
  const project = await checkout(t, PAYEES, { payees: 'ada\ntypo\n' });
  await project.failAndCorrect({ payees: 'Ada\nbob\n' });
  assert.match(await project.follow(11, applying(await project.exits(11, 'resume'))), /no longer has "pay\/ada"/);
});

describe('the plan leaves each side effect undecided', { concurrency: 2 }, () => {
  const READ = "local text = step('read', function() return process.sh { 'cat conf', reads = true }.text end)";
  const CASES = {
    'a later payment': [`${BUILD} ${PAY}`, '--ANSWER build --ANSWER pay', /"pay" follows "build"; it is not idempotent/],
    'a payment among later work': [`${BUILD} ${PAY} ${UPLOAD}`, '--ANSWER build --ANSWER pay --ANSWER upload'],
    'an outdated payment': [
      `${BUILD} step('pay', function() process.sh 'cat conf >>paid' end)`, '--ANSWER build --ANSWER pay', /"pay" is outdated; it is not idempotent/,
    ],
    'an undo': ["step('build', { undo = function() end }, function() change 'cat conf' end)", '--ANSWER build'],
    'a second side effect': ["step('build', function() change 'touch backup' change 'cat conf' end)", '--ANSWER build'],
    'the side effect of an enclosing step': [`step('outer', function() change 'touch backup' ${BUILD} end)`, '--ANSWER outer/build', /a rerun also executes "outer"/],
    'two steps that source one script': [
      "step('back up', function() change 'cat conf' end) step('migrate', function() change 'cat conf' end)", "--ANSWER 'back up' --ANSWER migrate",
    ],
    'a finished call of the failed step': [
      `${BUILD} step('pay', function() process.sh 'cat out >>paid' verify() end)`, '--ANSWER build --ANSWER pay', /"pay" follows "build"; it is not idempotent/,
    ],
    'a backup of the listed items': [
      "local keys = step('back up', function() change 'cat conf' return { 'a' } end) each('migrate', keys, function() change ':' end)",
      "--ANSWER 'back up' --ANSWER migrate",
    ],
    'later idempotent work': [`${BUILD} ${UPLOAD}`, '--ANSWER build --ANSWER upload'],
    'a failed side effect': [`${BUILD} step('migrate', function() change 'touch half' verify() end)`, '--ANSWER build'],
    'the items of a loop': ["each('put', { 'a', 'b' }, function() change 'cat conf' end)", '--ANSWER put'],
    'one item': ["each('put', { 'conf', 'r.lua' }, function(file) change('cat ' .. file) end)", '--ANSWER put/conf'],
    'earlier work': [`step('pay', function() process.sh 'echo >>paid' end) ${BUILD}`, '--ANSWER pay --ANSWER build', /"pay" precedes the outdated work/],
    'not the wait that checked the work': [`${BUILD} wait_until('up', { timeout = '1m' }, function() return true end)`, '--rerun up --ANSWER build'],
    'items that the result does not list': [`${READ} each('put', { 'a', 'b' }, function() change ':' end)`, '--ANSWER read --ANSWER put'],
  };
  for (const [name, [steps, expected, risk]] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await corrected(t, steps);
      const report = await project.exits(11, 'resume');
      assert.deepEqual(advice(report).map(flagsOf), [expected]);
      if (risk) assert.match(report, risk);
      await project.applyChange(report);
    });
  }
});

describe('the resume repeats steps without side effects unasked', { concurrency: 2 }, () => {
  const CASES = {
    'a check without a result': [
      "step('lint', function() process.sh { 'cat conf', reads = true } end) step('pay', function() process.sh 'echo paid >>paid' end)", '"lint"', 'paid\n',
    ],
    'with later steps, if nothing has been changed': [
      "local text = step('read', function() return process.sh { 'cat conf', reads = true }.text end) step('parse', function() return text end)",
      '"read", "parse"', '',
    ],
  };
  for (const [name, [steps, repeated, paid]] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await corrected(t, steps);
      assert.equal(/so this resume repeats (.*)/.exec(await project.exits(0, 'resume'))?.[1], repeated);
      assert.equal(project.read('paid'), paid);
    });
  }
});

test('a rerun asks the gates again', async (t) => {
  const project = await checkout(t, `${BUILD} gate 'go' step('check', verify)`);
  await project.exits(1, 'run', 'r.lua', '--approve', 'go');
  project.write('conf', 'new');
  await project.follow(10, applying(await project.exits(11, 'resume')));
});

test("--reuse of a loop does not answer its failed item's conflict", async (t) => {
  const project = await corrected(t, `each('put', { 'a', 'b' }, function(key)
    local text = process.sh { 'cat conf', reads = true }.text
    change('echo ' .. text)
    if key == 'b' then verify() end
  end)`);
  const reuse = keeping(await project.exits(11, 'resume'));
  assert.match(await project.follow(11, reuse), /step +put\/b/);
});

test('a terminal does not ask about the later steps if the outdated one is kept', async (t) => {
  const project = await corrected(t, `${BUILD} ${PAY} ${UPLOAD}`);
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/"build" is outdated/, 'u');
  await terminal.exits(0);
  assert.deepEqual([project.read('live'), project.read('paid')], ['old', 'paid old\n']);
});

test('the web UI offers the same answers', async (t) => {
  const project = await corrected(t, `${BUILD} ${UPLOAD}`);
  await project.exits(11, 'resume');
  const [server, { run }] = [await serve(project), await status(project)];
  await server.shows(run, /conf has changed[^]*Decide…/);
  await server.act(run, 'resume', '', { 'verdict.1': '--rerun', 'verdict.2': '--rerun' });
  await server.shows(run, /Succeeded/);
  assert.equal(project.read('live'), 'new');
});

describe('edited code', { concurrency: 2 }, () => {
  const LOOP = "each('write', { 'a', 'b' }, function(key) change('echo one >out.' .. key) end)";
  const EDIT = 'sed -i s/one/two/ r.lua';

  test('one command applies the edit of a loop', async (t) => {
    const project = await corrected(t, LOOP, EDIT);
    const report = await project.exits(11, 'resume');
    assert.match(report, /the code of "write\/a", "write\/b" has changed/);
    await project.applyChange(report);
    assert.equal(project.read('out.b'), 'two\n');
  });

  test('--reuse holds until the next edit, and reverting the edit also answers', async (t) => {
    const project = await corrected(t, LOOP, `${EDIT}; rm online`);
    await project.exits(1, 'resume', '--reuse', 'write');
    await project.exits(1, 'resume');
    await project.sh('sed -i s/two/three/ r.lua');
    await project.exits(11, 'resume');
    await project.sh('git checkout -q r.lua');
    await project.exits(1, 'resume');
  });

  test('a rerun of one edited step leaves the question about the next', async (t) => {
    const project = await corrected(t, "step('a', function() change ': one' end)\nstep('b', function() change ': one' end)", EDIT);
    await project.exits(11, 'resume');
    assert.match(await project.exits(11, 'resume', '--rerun', 'a'), /the code of "b" has changed/);
  });

  test('an item after the failed one is compared too', async (t) => {
    const steps = "each('write', { 'a', 'b' }, { keep_going = true }, function(key) change ': one' if key == 'a' then verify() end end)";
    assert.match(await (await corrected(t, steps, EDIT)).exits(11, 'resume'), /the code of "write\/b" has changed/);
  });

  test('a paid item whose key was edited is not paid again unasked', async (t) => {
    const project = await corrected(t, `local keys = step('list', function() return { 'one' } end)
      each('pay', keys, function() process.sh ':' end)`, EDIT);
    assert.match(await project.follow(11, applying(await project.exits(11, 'resume'))), /no longer has "pay\/one"/);
  });

  const HARMLESS = {
    'an edit of the failed step': "step('s', function() log 'one' verify() end)",
    'a wait': "wait_until('w', { timeout = '1m' }, function() return 'one' end)",
    'a moved step': "-- one\nstep('s', function() log 'text' end)",
  };
  for (const [name, steps] of Object.entries(HARMLESS)) {
    test(`no question: ${name}`, async (t) => {
      await (await corrected(t, steps, `${EDIT}; sed -i '1a\\-- a comment' r.lua`)).exits(0, 'resume');
    });
  }
});

describe("on_replay = 'reuse' does not answer", { concurrency: 2 }, () => {
  const EDIT = 'sed -i s/0.19/0.07/ r.lua';
  const CASES = {
    'edited code': ["step('s', function() change ': 0.19' end)", EDIT, /the code of "s" has changed/],
    'an edited constant': [
      "local RATE = '0.19'\neach('load', { 'jan', 'feb' }, function(month) change(': ' .. RATE) if month == 'feb' then verify() end end)", EDIT, /RATE has changed since "load\/jan"/,
    ],
    'an inserted step': ["if '0.19' < '0.1' then step('new', function() end) end\nstep('s', function() change ':' end)", EDIT, /now has "new" before "s"/],
    'a rollback': ["on_fail(function() process.sh 'echo v1 >out' end) step('deploy', function() process.sh 'echo v2 >out' end)", ':', /may have rolled back/],
  };
  for (const [name, [steps, edit, finding]] of Object.entries(CASES)) {
    test(name, async (t) => assert.match(await (await corrected(t, steps, edit, undefined, "on_replay = 'reuse'")).exits(11, 'resume'), finding));
  }
});

test('the journal has a fingerprint only of an input that is not committed', async (t) => {
  const project = await checkout(t, "step('read', function() fs.read 'conf' fs.read 'other' end) step('check', verify)", { conf: 'old', other: 'old' });
  project.write('other', 'password');
  const events = await project.exits(1, 'run', 'r.lua', '-o', 'json');
  assert.match(events, /"modified":\{"other":"\w{16}"\}/);
  assert.ok(!events.includes((await project.sh('git hash-object other')).slice(0, 12)));
});

test('a correction is found although git cannot be started', async (t) => {
  const project = await checkout(t, "step('read', function() fs.read 'conf' end) step('check', verify)");
  project.write('bin/git', '\0', 0o755);
  await project.failAndCorrect();
  assert.match(await project.exits(0, 'resume'), /conf has changed.*so this resume repeats "read"/);
});

test('a step is outdated even if 1,000 other changes come first', async (t) => {
  const project = await checkout(t, `step('first', function() change 'cat a/*' end) step('last', function() change 'cat z' end)
    step('check', verify)`, Object.fromEntries([['z', ''], ...Array.from({ length: 1010 }, (_, i) => [`a/${i}`, ''])]));
  await project.failAndCorrect({});
  await project.sh('echo new | tee a/* z');
  assert.match(await project.exits(11, 'resume'), /"first" is outdated[^]*"last" is outdated/);
});

test('a declared input may be named through a link to the project', async (t) => {
  const project = await checkout(t, "step('read', function() fs.read(env 'FILE') end) step('check', verify)");
  await project.sh('mkdir out; ln -s "$PWD" "$PWD.link"');
  project.defer(() => project.sh('rm "$PWD.link"'));
  project.env.FILE = `${project.root}.link/conf`;
  await project.failAndCorrect();
  assert.match(await project.exits(0, 'resume'), /conf has changed.*so this resume repeats "read"/);
});

test('a failure after --reuse offers to apply the change after all', async (t) => {
  const project = await checkout(t, `${BUILD}\n${UPLOAD}\nstep('test', function() change 'grep new live && test -e ready' end)`);
  await project.failAndCorrect();
  const reuse = keeping(await project.exits(11, 'resume'));
  const [, rewind] = advice(await project.follow(1, reuse));
  assert.match(rewind, /resume .*--from build.*it was kept without/);
  assert.doesNotMatch(await project.follow(1, rewind), /it was kept without/);
  assert.deepEqual(project.lines('live'), ['new']);
});
