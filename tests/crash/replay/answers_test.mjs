// How on_replay and the operator decide a conflict, and what questions and errors say.
import assert from 'node:assert/strict';

import { sampledTest as test } from '../../support/share.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { asks, assertFiles, create, exits, failAndRepair, follow, reuseAll } from './session.mjs';

const files = { a: 'alpha', b: 'beta' };
const append = (file) => `fs.write('${file}', fs.read '${file}' .. '+')`;
const ONE_READ = `${append('a')} verify()`;
const TWO_READS = `${append('a')} ${append('b')} verify()`;
const TWO_CHANGES = `idempotent 'echo x >>first' idempotent 'echo x >>second' once 'true' verify()`;

async function failed(t, situation, onReplay) {
  const project = create(t, { files, ...situation }, onReplay);
  await failAndRepair(project, situation);
  return project;
}

const DECIDED = {
  'the header': ['reuse', { body: ONE_READ }, 'alpha+'],
  'the header, for repeating': ['repeat', { body: ONE_READ }, 'alpha++'],
  'a step, before the header': ['ask', { options: `on_replay = 'reuse'`, body: ONE_READ }, 'alpha+'],
  'an enclosing step': [
    'ask', { options: `on_replay = 'reuse'`, body: `group('g', function() step('inner', function() ${ONE_READ} end) end)` }, 'alpha+',
  ],
  'a nested step, before the enclosing one': [
    'ask', { options: `on_replay = 'reuse'`, body: `step('inner', { on_replay = 'repeat' }, function() ${ONE_READ} end)` }, 'alpha++',
  ],
  'each': ['ask', { recipe: `each('e', { 'x' }, { on_replay = 'reuse' }, function() step('inner', function() ${ONE_READ} end) end)` }, 'alpha+'],
  'parallel': ['ask', { recipe: `parallel('p', { x = function() ${ONE_READ} end }, { on_replay = 'reuse' })` }, 'alpha+'],
};

for (const [name, [onReplay, situation, a]] of Object.entries(DECIDED)) {
  test(`on_replay decides without a warning in ${name}`, async (t) => {
    const project = await failed(t, situation, onReplay);
    assert.deepEqual((await exits(project, 0, 'resume')).warnings, []);
    assertFiles(project, { a });
  });
}

test('the option of a step does not apply to the next step', async (t) => {
  const recipe = `step('before', { on_replay = 'repeat' }, function() end) step('s', function() ${ONE_READ} end)`;
  await asks(await failed(t, { recipe }), 'changed_read');
});

test('a question shows the call, both results, the finished calls and the answers, and stays until it is answered', async (t) => {
  const project = await failed(t, { body: `local old = fs.read 'a'\nfs.write('a', fs.read 'b')\nverify() return old` });
  const { report, error } = await asks(project, 'changed_read');
  assert.equal(error.code, 'RB1227');
  for (const part of [/read.*` at a\.lua:\d+/, /keeps the earlier result \(alpha\)/, /reads again \(beta\)/, /\d\d:\d\d:\d\d/, /finished.*write/, /--reuse s/, /--repeat s/, /--rerun s/]) {
    assert.match(report, part);
  }
  await asks(project, 'changed_read');
});

test('a question names the commands, lists a settled call as finished, and says that --rerun repeats it', async (t) => {
  const body = `process.run { 'ln', '-sfn', 'v2', 'current', idempotent = true } process.sh 'echo x >>restarts; kill -9 $$'`;
  const project = await failed(t, { body, exit: 11 });
  await project.runbook('mark', '@last', 's', 'call-done', '--reason', 'seen');
  const question = await asks(project, 'repeated_change');
  for (const part of [/why +`ln -sfn v2 current`/, /finished: .*restarts/, /Next: choose one/, /repeats "s" \(not idempotent\).*\n.*--rerun s/]) {
    assert.match(question.report, part);
  }
  assert.match((await project.runbook('runs', '--failed')).stdout, /blocked by a replay conflict/);
  await follow(project, question, /./);
  assertFiles(project, { restarts: 'x' });
});

test('a call that failed once and then finished is not taken for a rollback', async (t) => {
  const body = `idempotent 'echo empty >table' once 'test -e online; echo row >>table' verify 'later'`;
  const project = await failed(t, { body });
  await exits(project, 1, 'resume');
  project.write('later', '');
  await follow(project, await asks(project, 'repeated_change'), /./);
  assertFiles(project, { table: 'empty row' });
});

test('an answer covers one read, and outlasts the next question', async (t) => {
  const project = await failed(t, { body: TWO_READS });
  await asks(project, 'changed_read');
  await asks(project, 'changed_read', 'resume --reuse s');
  await exits(project, 0, 'resume --repeat s');
  assertFiles(project, { a: 'alpha+', b: 'beta++' });
});

for (const [answer, calls] of [['reuse', 'x'], ['repeat', 'x x']]) {
  test(`--${answer} covers all repeated changes of the step`, async (t) => {
    const project = await failed(t, { body: TWO_CHANGES });
    assert.match((await asks(project, 'repeated_change')).report, /also skips or repeats .*:\n.*>>second/);
    await exits(project, 0, `resume --${answer} s`);
    assertFiles(project, { first: calls, second: calls });
  });
}

test('the answer about a repeated change does not cover a read', async (t) => {
  const project = await failed(t, { body: `idempotent 'true' once 'true' ${ONE_READ}` });
  await asks(project, 'repeated_change');
  await asks(project, 'changed_read', 'resume --reuse s');
});

test('an answer given in advance covers all conflicts of the step', async (t) => {
  const project = await failed(t, { body: `${append('a')} ${append('b')} ${TWO_CHANGES}` });
  assert.deepEqual((await exits(project, 0, 'resume --reuse s')).warnings, []);
  assertFiles(project, { a: 'alpha+', b: 'beta+', first: 'x', second: 'x' });
});

test('an answer does not cover another step', async (t) => {
  const recipe = `each('e', { 'a', 'b' }, { keep_going = true }, function(f) fs.write(f, fs.read(f) .. '+') verify() end)`;
  const project = await failed(t, { recipe });
  assert.equal((await asks(project, 'changed_read', 'resume --reuse e/a')).error.path, 'e/b');
});

test('an answer ends when the step fails', async (t) => {
  const project = await failed(t, { body: `${ONE_READ} verify 'later'` });
  await exits(project, 1, 'resume --reuse s');
  await asks(project, 'changed_read');
});

test('an answer ends at a gate, and a question keeps the approval', async (t) => {
  const project = await failed(t, { body: `${ONE_READ} gate 'go'` });
  await exits(project, 10, 'resume --reuse s');
  await asks(project, 'changed_read', 'resume --approve s/go');
  await exits(project, 0, 'resume --reuse s');
  assertFiles(project, { a: 'alpha+' });
});

test('an answer outlasts a kill', async (t) => {
  const project = await failed(t, { body: `${ONE_READ} query 'if mkdir killed; then kill -9 $PPID; fi'` });
  await asks(project, 'changed_read');
  await exits(project, null, 'resume --reuse s');
  await exits(project, 0, 'resume');
  assertFiles(project, { a: 'alpha+' });
});

test('--rerun starts the step from scratch', async (t) => {
  const project = await failed(t, { body: `once 'echo x >>ledger' ${ONE_READ}` });
  await asks(project, 'changed_read');
  await exits(project, 0, 'resume --rerun s');
  assertFiles(project, { a: 'alpha++', ledger: 'x x' });
});

test('a renamed step keeps its records', async (t) => {
  const repair = `sed -i "s/step('s', {/step('t', { renamed_from = 's'/" a.lua`;
  const project = await failed(t, { body: ONE_READ, repair });
  await reuseAll(project, await asks(project, 'changed_read'));
  assertFiles(project, { a: 'alpha+' });
});

test('pcall does not catch a question', async (t) => {
  const project = await failed(t, { body: `if not pcall(function() ${append('a')} end) then once ': >caught' end verify()` });
  await asks(project, 'changed_read');
  assertFiles(project, { caught: null });
});

test('a question lets a running sibling finish', async (t) => {
  const recipe = `local function after(file) return 'until test -e ' .. file .. '; do sleep 0.01; done; ' end
    parallel('p', {
      asking = function() query('test -e online || exit 0; ' .. after 'started' .. ': >asked; echo new') finish() end,
      sibling = function() query('test ! -e online || : >started; ' .. after 'asked' .. 'sleep 0.1') once ': >finished' end,
    })`;
  const project = await failed(t, { recipe });
  await asks(project, 'changed_read');
  assertFiles(project, { finished: '' });
});

test('an attempt that fails earlier keeps the later records of the attempt before', async (t) => {
  const project = await failed(t, { body: `idempotent 'test -e b' ${ONE_READ}`, repair: 'rm b' });
  await exits(project, 1, 'resume');
  project.write('b', '');
  await reuseAll(project, await asks(project, 'changed_read'));
  assertFiles(project, { a: 'alpha+' });
});

test('a resume on a terminal asks', async (t) => {
  const project = await failed(t, { body: ONE_READ });
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/fs\.read/, 'reuse');
  await terminal.exits(0);
  assertFiles(project, { a: 'alpha+' });
});

const RETRIED = {
  files, options: `retry = { initial = '1ms', on = { 'RB0612' } }`, body: `${append('a')} query 'if mkdir tried; then false; fi'`,
};

test('a retry asks', async (t) => {
  const project = create(t, RETRIED);
  await reuseAll(project, await asks(project, 'changed_read', 'run a.lua'));
  assertFiles(project, { a: 'alpha+' });
});

test('the open call of a nested step is examined before the enclosing function runs', async (t) => {
  const body = `fs.remove 'receipt'
    local function probe() return fs.exists 'receipt' and outcome.done() or outcome.not_done() end
    step('pay', { probe = probe }, function() once 'echo x >>ledger; : >receipt; test -e online || kill -9 $PPID' end)`;
  const project = await failed(t, { body, exit: null }, 'reuse');
  await exits(project, 0, 'resume');
  assertFiles(project, { ledger: 'x', receipt: '' });
});

test('the enclosing step does not destroy the evidence of an open call', async (t) => {
  const script = 'echo x >>ledger; : >receipt; test -e online || kill -9 $PPID';
  const body = `fs.remove 'receipt' step('pay', function() process.run { 'sh', '-c', '${script}', creates = 'receipt' } end)`;
  const project = await failed(t, { body, exit: null });
  const { error } = await exits(project, 11, 'resume');
  assert.deepEqual([error.code, error.path], ['RB1207', 's/pay']);
  assertFiles(project, { ledger: 'x', receipt: '' });
});

const EDITED = { body: `once 'echo first >>ledger'\nverify()`, repair: 'sed -i s/first/second/ a.lua' };

test('a once call with other arguments shows both, and --reuse continues with the recorded call', async (t) => {
  const project = await failed(t, EDITED);
  const { report, error } = await asks(project, 'changed_call');
  assert.equal(error.code, 'RB1207');
  for (const part of [/echo first/, /echo second/, /--reuse s/, /--new s/]) assert.match(report, part);
  assert.doesNotMatch(report, /outcome of a call is unknown|whether the call took effect/);
  await exits(project, 0, 'resume --reuse s');
  assertFiles(project, { ledger: 'first' });
});

test('restoring the arguments of a once call clears the question', async (t) => {
  const project = await failed(t, { body: `process.sh { 'echo x >>ledger', timeout = '10m' } verify()`, repair: 'sed -i s/10m/20m/ a.lua' });
  await asks(project, 'changed_call');
  await project.sh('sed -i s/20m/10m/ a.lua');
  await exits(project, 0, 'resume');
  assertFiles(project, { ledger: 'x' });
});

test('--new makes a command that was added before a finished one', async (t) => {
  const project = await failed(t, { ...EDITED, repair: `sed -i "s/^once 'echo first/once 'echo added >>ledger' &/" a.lua` });
  await asks(project, 'changed_call');
  await exits(project, 0, 'resume --new s');
  assertFiles(project, { ledger: 'first added' });
});

test('--reuse of a once call with other arguments also reuses the reads before it', async (t) => {
  const body = `local v = query 'cat a' once('echo ' .. v .. ' >>ledger') verify() fs.write('out', v)`;
  const project = await failed(t, { body, repair: 'echo other >a' });
  await asks(project, 'changed_read');
  await asks(project, 'changed_call', 'resume --repeat s');
  await exits(project, 0, 'resume --reuse s');
  assertFiles(project, { ledger: 'alpha', out: 'alpha' });
});

test('the error of a failed step names the finished changes that a resume would repeat', async (t) => {
  const body = `fs.make_directory 'd'\nprocess.sh { 'true', idempotent = true }\nonce 'true'\nverify()`;
  const { error, report } = await exits(create(t, { body }), 1, 'run a.lua');
  assert.match(error.detail.repeats.join(), /^process\.sh at a\.lua:\d+$/);
  assert.ok(report.includes(error.detail.repeats[0]), report);
});

test('the error of a failed script says that --repeat runs all of it again', async (t) => {
  const project = create(t, { body: `process.sh 'echo charged >>ledger\\ntest -e online'` });
  assert.match((await failAndRepair(project)).report, /If it is safe to repeat: runs the failed command again from its start/);
  await exits(project, 0, 'resume --repeat s');
  assertFiles(project, { ledger: 'charged charged' });
});

test('a resume that only reaches the same `fail` outside the steps suggests cancelling first', async (t) => {
  const recipe = `if not step('check', function() return fs.exists 'online' end) then fail 'offline' end`;
  const { report } = await exits(await failed(t, { recipe }), 1, 'resume');
  assert.match(report, /Next:.*\n.*\n +runbook cancel .*\n.*\n +runbook resume /);
});

const RECORDED_FAILURES = {
  'a command with check = false': { body: `if process.sh { 'test -e online', check = false }.code ~= 0 then fail 'offline' end` },
  'a command of an idempotent step': { options: 'idempotent = true', body: `if not once('ls').text:find 'online' then fail 'offline' end` },
  'the time': { body: `if now() then fail 'too early' end` },
};

for (const [name, situation] of Object.entries(RECORDED_FAILURES)) {
  test(`an attempt that fails on the record of ${name} offers --rerun`, async (t) => {
    const project = await failed(t, situation);
    const { error, report } = await exits(project, 1, 'resume');
    assert.equal(error.detail?.replayed, true);
    assert.match(report, /--rerun s/);
  });
}

test('an attempt that fails on a new result does not offer --rerun', async (t) => {
  const project = await failed(t, { body: `once 'true' if not fs.exists 'later' then fail 'offline' end` });
  assert.doesNotMatch((await exits(project, 1, 'resume')).report, /--rerun/);
});

test('--reuse does not give the record of a clean-up to another command', async (t) => {
  const body = `local ok, problem = pcall(function() verify() process.sh 'echo x >>db' end)
    process.sh 'true' if not ok then error(problem) end`;
  const project = await failed(t, { body });
  assert.equal((await asks(project, 'changed_call')).error.detail.can_reuse, false);
  await asks(project, 'changed_call', 'resume --reuse s');
  await exits(project, 0, 'resume --new s');
  assertFiles(project, { db: 'x' });
});

test("'reuse' does not skip an idempotent command that an edit has inserted", async (t) => {
  const project = await failed(t, { body: TWO_CHANGES }, 'reuse');
  project.write('a.lua', project.read('a.lua').replace(`idempotent 'echo`, `idempotent 'echo x >>new' $&`));
  await asks(project, 'repeated_change');
  await exits(project, 0, 'resume --repeat s');
  assertFiles(project, { new: 'x', first: 'x', second: 'x' });
});

test('a result with a rotated secret is not reused', async (t) => {
  const body = `secret('t', { file = 'v' }) local old = fs.read 'v' once 'printf second-%s value >v' verify() fs.write('got', old)`;
  const project = await failed(t, { body, files: { v: 'first-value' } }, 'reuse');
  assert.equal((await asks(project, 'changed_read')).error.detail.can_reuse, false);
});

test('a question shows neither unchanged lines nor the content of a private file', async (t) => {
  const project = await failed(t, { body: TWO_READS, files: { a: 'unrelated\nalpha', b: 'beta' }, repair: 'chmod 644 a; chmod 600 b' });
  const report = (await asks(project, 'changed_read')).report + (await asks(project, 'changed_read', 'resume --reuse s')).report;
  assert.match(report, /alpha/);
  assert.doesNotMatch(report, /unrelated|beta/);
});

for (const ending of [['cancel'], ['cancel', '--force']]) {
  test(`${ending.join(' ')} deletes the results of a failed step's reads`, async (t) => {
    const project = await failed(t, { body: ONE_READ });
    const copies = () => project.sh('grep -rl alpha .runbook/runs/*/attempts || :');
    assert.notEqual(await copies(), '');
    await project.exits(0, ...ending, '@last');
    assert.equal(await copies(), '');
  });
}

test('a load that failed partway is not repeated without a decision', async (t) => {
  const recipe = `step('reset', function() idempotent ': >table' end)
    step('s', function() process.sh { 'cat >>table; test -e online', stdin_file = 'a' } end)`;
  const project = await failed(t, { recipe });
  await asks(project, 'partial_load');
  await project.exits(0, 'rewind', '@last', '--to', 'reset', '--yes');
  await exits(project, 0, 'resume');
  assertFiles(project, { table: 'alpha' });

  const repeated = await failed(t, { recipe });
  await follow(repeated, await asks(repeated, 'partial_load'), /--repeat/);
  assertFiles(repeated, { table: 'alphaalpha' });
});

test('a change before a call that was marked as done asks, even if another once call lies between them', async (t) => {
  const project = await failed(t, { body: `idempotent 'rm -f job' once ':' idempotent 'echo v2 >job' once 'kill -9 $$'`, exit: 11 });
  await project.exits(0, 'mark', '@last', 's', 'call-done', '--reason', 'seen');
  await reuseAll(project, await asks(project, 'repeated_change'));
  assertFiles(project, { job: 'v2' });
});

for (const read of [`query 'test -e new'`, `assert(fs.exists 'new')`, `fs.read 'new'`]) {
  test(`--reuse skips a change before the marked call, and keeps the read between them: ${read}`, async (t) => {
    const project = await failed(t, { body: `fs.write('new', 'x') ${read} once 'mv new c; kill -9 $$'`, exit: 11 });
    await project.exits(0, 'mark', '@last', 's', 'call-done', '--reason', 'moved');
    await reuseAll(project, await asks(project, 'repeated_change'));
    assertFiles(project, { new: null, c: 'x' });
  });
}

test('if that read leads to a rollback and a failure, the suggestions do not loop', async (t) => {
  const body = `idempotent 'echo v2 >live' if not query('ls'):find 'online' then once 'echo v1 >live; kill -9 $$' fail 'unhealthy' end`;
  const project = await failed(t, { body, exit: 11 });
  await project.exits(0, 'mark', '@last', 's', 'call-done', '--reason', 'seen');
  await exits(project, 1, 'resume --reuse s');
  await follow(project, await exits(project, 1, 'resume --reuse s'), /--repeat/);
  assertFiles(project, { live: 'v2' });
});

test('a fallback before an unrelated failure does not make --repeat the first suggestion', async (t) => {
  const body = `fs.write('f', '1') if not pcall(once, 'false') then once 'echo transfer >>ledger' end once 'echo 2 >>f' verify()`;
  const project = await failed(t, { body });
  await follow(project, await asks(project, 'repeated_change'), /./);
  assertFiles(project, { f: '12', ledger: 'transfer' });
});

test('a change is not repeated alone if --reuse skips the command that has overwritten it', async (t) => {
  const body = `fs.copy('b', 'a') idempotent 'echo edited >a' fs.copy('a', 'c') fs.copy('b', 'a') verify()`;
  const project = await failed(t, { files: { b: 'original' }, body });
  await exits(project, 0, 'resume --reuse s');
  assertFiles(project, { a: 'original', c: 'edited' });
});
