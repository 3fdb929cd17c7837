// A correction is one question, whose only answer is its plan.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { advice as printed } from '../../../support/advice.mjs';
import { Project } from '../../../support/project.mjs';
import { TerminalRun } from '../../../support/terminal_run.mjs';
import { status } from '../../web/server.mjs';
import { checkout, COMMIT, corrected } from './checkout.mjs';
import { advice, applying, flagsOf, planIn } from './project.mjs';

const BUILD = "step('build', function() change 'cp conf out' end)";
const PACK = "step('pack', function() change 'cp out live' end)";
const PAY = "step('pay', function() process.sh 'echo paid $(cat out) >>paid' end)";

test('the plan is the only answer, in the report and in JSON', async (t) => {
  const project = await corrected(t, `${BUILD} step('look', function() process.sh { 'cat out', reads = true } end)`);
  const report = await project.exits(11, 'resume');
  assert.deepEqual(printed(report).map(flagsOf), ['--rerun look --ANSWER build']);
  const { next, choices } = await status(project);
  assert.match(next[0], /^runbook status /);
  assert.deepEqual(choices.map(({ command }) => command), [planIn(report)]);
  await project.follow(2, planIn(report));
  assert.equal(project.read('out'), 'old');
  assert.doesNotMatch(await project.applyChange(report), /warning/);
  assert.equal(project.read('out'), 'new');
});

describe("a later step is undecided, and its entry names a repetition's risk", { concurrency: 2 }, () => {
  const CASES = {
    'a finished non-idempotent call': [PAY, /"pay" follows "build"; it is not idempotent/],
    'a uuid': ["step('s', function() change('echo ' .. uuid() .. ' >>keys') end)", /"s" follows "build"; a rerun gets a new uuid/],
    'a generated secret': [
      "step('s', function() require('crypto').random { keep = 'password' } change ':' end)", /"s" follows "build"; a rerun may generate a new secret/,
    ],
    'an undo': ["step('s', { undo = function() end }, function() change ':' return 1 end)", /"s" follows "build"; a rerun replaces the result for its undo/],
    'a later change': [PACK, /"pack" follows "build"\./],
    'a value that the run changes': [
      `step('s', function() return process.sh { 'echo 3', reads = true }.text end) ${PACK}`, /"s" follows "build"; its result may be from before a side effect/,
    ],
    'a value that its own step changes': ["step('s', function() local n = fs.read 'db' change ':' return n end)", /"s" follows "build"/],
  };
  for (const [name, [steps, reason]] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await corrected(t, `${BUILD} ${steps}`, undefined, { conf: 'old', db: 'original' });
      const report = await project.exits(11, 'resume');
      assert.match(flagsOf(planIn(report)), /^--ANSWER build( --ANSWER \w+)+$/);
      assert.match(report, reason);
      assert.doesNotMatch((await status(project)).next.join(), /--yes|--rerun|--ANSWER/, 'next has no command that repeats or needs editing');
      await project.exits(2, 'resume', '--from', 'build');
      assert.equal(project.read('out'), 'old');
      await project.applyChange(report);
      assert.equal(project.read('out'), 'new');
    });
  }
});

test('the plan asks about a marked step, which can be kept', async (t) => {
  const project = await checkout(t, `${BUILD} step('s', function() verify() change 'touch s' end) step('check', verify)`);
  await project.exits(1, 'run', 'r.lua');
  await project.exits(0, 'mark', '@last', 's', 'done', '--reason', 'by hand');
  await project.exits(1, 'resume');
  project.writeAll({ conf: 'new', online: '' });
  const report = await project.exits(11, 'resume');
  assert.match(report, /"s" follows "build"; a rerun discards its skip or mark/);
  await project.follow(0, applying(report, ['s']));
  assert.deepEqual([project.read('out'), project.exists('s')], ['new', false]);
});

test('the plan keeps the idempotency key of the failed step, which --from would renew', async (t) => {
  const project = await checkout(t, `${BUILD}
    step('ask', function() process.sh { 'echo ' .. uuid() .. ' >>keys; test -e online', reads = true } end)`);
  await project.failAndCorrect();
  const first = applying(await project.exits(11, 'resume'));
  assert.equal(flagsOf(first), '--rerun build');
  assert.match(await project.exits(2, 'resume', '--from', 'build'), /"ask" would get a new uuid/);
  await project.follow(0, first);
  assert.deepEqual([project.read('out'), new Set(project.lines('keys')).size], ['new', 1]);
});

const PAYOUT = (between) => `local rows = step('list', function() return fs.rows 'list' end) ${between}
  each('pay', rows, { key = function(row) return row[1] end }, function(row)
    assert(row[2] ~= 'typo', 'invalid address') change('echo ' .. row[1] .. ' ' .. uuid() .. ' >>paid')
  end)`;
const payout = async (t, between) =>
  (await checkout(t, PAYOUT(between), { list: 'ada 1\nbob 2\ncy typo\n' })).failAndCorrect({ list: 'ada 1\nbob 2\ncy 3\n' });

test('only the list is read again, even if other steps precede its loop', async (t) => {
  const project = await payout(t, "step('open', function() process.sh 'echo >>batches' end)");
  const first = applying(await project.exits(11, 'resume'));
  assert.equal(flagsOf(first), '--rerun list');
  assert.match(await project.exits(2, 'resume', '--from', 'list'), /"pay\/ada" and 1 more would get a new uuid/);
  assert.doesNotMatch(await project.follow(0, first), /--rerun/);
  assert.deepEqual([project.lines('paid').length, project.read('batches')], [3, '\n']);
});

test('a step that has used the old list stops that rerun before the next item', async (t) => {
  const project = await payout(t, "step('open', function() process.sh('echo ' .. rows[3][2] .. ' >>batches') end)");
  const output = await project.follow(11, applying(await project.exits(11, 'resume')));
  assert.match(output, /since "open" used it/);
  assert.doesNotMatch(output, /completed with the old result/);
  assert.equal(project.lines('paid').length, 2);
});

test('an answer about a finished call of the failed step applies the change', async (t) => {
  const project = await corrected(t, "step('s', function() process.sh { 'cat >>sent', stdin_file = 'conf' } verify() end)");
  const report = await project.exits(11, 'resume');
  assert.deepEqual(printed(report).map(flagsOf), ['--ANSWER s']);
  await project.follow(0, applying(report));
  assert.equal(project.read('sent'), 'oldnew');
});

test('an interrupted call is not repeated unasked, and --from waits for its mark', async (t) => {
  const project = await checkout(t, `${BUILD} ${PAY} step('s', function() process.sh 'echo >>calls.log; kill -9 $PPID' end)`);
  await project.exits(null, 'run', 'r.lua');
  await project.sh('while test -s .runbook/runs/*/children.lock; do sleep 0.05; done; sleep 0.05; printf new >conf');
  const report = await project.exits(11, 'resume');
  assert.equal(flagsOf(planIn(report)), '--ANSWER build --ANSWER pay --ANSWER s');
  assert.match(report, /"s" follows "build".*(interrupted|unknown)/);
  const unconfirmed = await project.exits(11, 'resume', '--from', 'build');
  assert.match(unconfirmed, /will be repeated:\n +pay[^]*call-done[^]*Then repeat this command\.\s+runbook .*--from build --yes\n/);
  assert.equal(project.read('paid'), 'paid old\n');
  const [done, notDone] = advice(await project.follow(11, applying(report, ['s'])));
  assert.match(done, /^runbook mark \S+ s call-done/);
  assert.match(notDone, /^runbook mark \S+ s not-done/);
  await project.follow(0, done);
  assert.deepEqual([project.read('paid'), project.read('calls.log')], ['paid old\npaid new\n', '\n']);
});

test('the plan covers the steps that follow an edited step which was inserted', async (t) => {
  const project = await corrected(t, `if false then step('new', function() change 'cp conf out' end) end
    step('pack', function() change 'touch out; cp out live' end) ${PAY}`, "sed -i 's/if false/if true/' r.lua; rm online");
  await project.exits(1, 'resume', '--reuse', 'pack', '--reuse', 'pay');
  project.writeAll({ conf: 'new', online: '' });
  const command = applying(await project.exits(11, 'resume'));
  assert.equal(flagsOf(command), '--rerun new --rerun pack --rerun pay');
  await project.follow(0, command);
  assert.equal(project.read('live'), 'new');
});

test('a terminal has no default, and the questions stay on the screen', async (t) => {
  const project = await corrected(t, `${BUILD} ${PAY} ${PACK}`);
  const terminal = new TerminalRun(project, ['resume'], null);
  await terminal.shows(/"build" is outdated[^]*r\[e\]run[^]*re\[u\]se[^]*your choice:/);
  terminal.press('Enter');
  await terminal.shows(/Enter is not a valid choice/);
  for (const next of [/"pay" follows[^]*your choice:/, /"pack" follows[^]*your choice:/, /exit 0\./]) {
    terminal.press('e');
    await terminal.shows(next);
  }
  assert.match(terminal.screen, /conf has changed since it was read while "build" ran[^]*r\[e\]run[^]*: e\n[^]*✓ build/);
  assert.equal(terminal.screen.match(/· resumed/g).length, 1);
  assert.doesNotMatch(terminal.screen, /rewound to|y\/N/);
  assert.deepEqual([project.read('live'), project.read('paid')], ['new', 'paid old\npaid new\n']);
});

describe('the steps after a rerun stay in doubt if their input is not compared', { concurrency: 2 }, () => {
  const UNSEEN = `${BUILD} ${PACK}`.replaceAll(' out', ' .git/out');
  const KEPT = /"pack" finished before "build" ran again.*(runbook .*)/;
  const HEALTH = "step('health', function() verify() process.sh { 'grep new live', reads = true } end)";

  test('the last lines name them', async (t) => {
    const project = await corrected(t, `${UNSEEN}`);
    const output = await project.exits(0, 'resume', '--rerun', 'build');
    assert.doesNotMatch(await project.follow(0, KEPT.exec(output.slice(output.indexOf('check')))[1]), KEPT);
    assert.equal(project.read('live'), 'new');
  });

  test('a later failure offers --from', async (t) => {
    const project = await corrected(t, `${UNSEEN} ${HEALTH}`);
    await project.exits(1, 'resume', '--rerun', 'build');
    const [, second] = advice(await project.exits(1, 'resume'));
    assert.equal(flagsOf(second), '--from pack --yes');
    assert.doesNotMatch(await project.follow(0, second), KEPT);
  });

  test('--reuse keeps them by name', async (t) => {
    const project = await corrected(t, `${UNSEEN}`);
    assert.doesNotMatch(await project.exits(0, 'resume', '--rerun', 'build', '--reuse', 'pack'), KEPT);
  });
});

test('a tag, an inserted step and an old commit are one question, which names the tag\'s removal', async (t) => {
  const project = await corrected(t, `if false then step('docs', function() change 'cp conf out' end) end
    step('commit', function() return process.sh { 'git rev-parse HEAD', reads = true }.text end)
    step('tag', function() process.sh 'sed -i s/x/y/ conf; git tag v2' end)`, `sed -i 's/if false/if true/' r.lua; ${COMMIT} -a`);
  const question = await project.exits(11, 'resume');
  for (const finding of [/has "docs" before/, /"commit" has \w{12} in its result/, /"tag" has tagged/]) assert.match(question, finding);
  await project.follow(0, `${/git tag -d v2$/m.exec(question)[0]} && ${applying(question)}`);
  assert.equal(await project.sh('git rev-parse v2'), await project.sh('git rev-parse HEAD'));
});

test('the rerun of a list includes the steps that derive values from it, but no other read', async (t) => {
  const project = await payout(t, `step('count', function() return process.sh { 'echo 3', reads = true }.text end)
    local all = rows rows = step('filter', function() return all end)`);
  const command = applying(await project.exits(11, 'resume'));
  assert.equal(flagsOf(command), '--rerun list --rerun filter');
  assert.doesNotMatch(await project.follow(0, command), /warning/);
  assert.equal(project.lines('paid').length, 3);
});

test('a rerun ends without a warning if only checks and other items follow', async (t) => {
  const project = await corrected(t, `each('copy', { 'a', 'b' }, function(key) change('cp ' .. key .. ' out') end)
    step('look', function() process.sh { 'true', reads = true } end)`, 'printf new >a', { a: 'old', b: 'old' });
  assert.doesNotMatch(await project.exits(0, 'resume', '--rerun', 'copy/a'), /warning|uncommitted/);
});

test('every command that renews an idempotency key says so', async (t) => {
  const KEY = /Caution: "s" would get a new uuid or random value, and with a new idempotency key/;
  const project = await corrected(t, `${BUILD} step('s', function() change('echo ' .. uuid()) end)`, 'rm online');
  assert.match(await project.exits(2, 'resume', '--from', 'build'), KEY);
  assert.match((await project.runbook('rewind', '@last', '--to', 'build')).output, KEY);
  assert.match(await project.exits(1, 'resume', '--rerun', 's'), KEY);
  assert.doesNotMatch(await project.exits(1, 'resume', '--rerun', 'check'), /idempotency/);
});

test('a step that the terminal has kept gets no warning', async (t) => {
  const project = await corrected(t, `${BUILD} ${PAY} ${PACK}`);
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/"build" is outdated/, 'e');
  await terminal.answer(/"pay" follows/, 'u');
  await terminal.answer(/"pack" follows/, 'e');
  await terminal.exits(0);
  assert.doesNotMatch(terminal.screen, /warning/);
  assert.deepEqual([project.read('live'), project.read('paid')], ['new', 'paid old\n']);
});

for (const [name, list, code] of [['a later row', 'ann 10\nbob 20\n', 0], ['a paid row', 'ann 15\nbob 20\n', 11]]) {
  test(`a step that has only read a list can be repeated without the payments, after a correction of ${name}`, async (t) => {
    const project = new Project(t);
    project.write('list', 'ann 10\nbob twenty\n');
    project.write('r.lua', `for _, row in ipairs(step('read', function() return require('fs').rows 'list' end)) do
      step('pay ' .. row[1], function() require('process').sh(('echo %s %d >>paid'):format(row[1], tonumber(row[2]))) end)
    end`);
    await project.exits(1, 'run', 'r.lua');
    project.write('list', list);
    assert.match(await project.exits(11, 'resume'), /runbook resume \S+ --ANSWER read --ANSWER 'pay ann'\n/);
    await project.exits(code, 'resume', '--rerun', 'read');
    assert.deepEqual(project.lines('paid'), code === 0 ? ['ann 10', 'bob 20'] : ['ann 10']);
  });
}
