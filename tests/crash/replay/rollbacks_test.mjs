// A recipe's own commands roll a change back, and the run is resumed.
import assert from 'node:assert/strict';

import { serve, status } from '../../engine/web/server.mjs';
import { sampledTest as test } from '../../support/share.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { asks, assertFiles, create, exits, failAndRepair, follow, reuseAll, startOver, suggestions } from './session.mjs';

const DEPLOY = `process.sh 'echo v2 >live'`;
const UNDO = `process.sh 'echo v1 >live'`;
const step = (name, body) => `step('${name}', function() ${body} end)`;
const guarded = (check, reaction) => `local ok, problem = pcall(function() ${check} end) if not ok then ${reaction} error(problem, 0) end`;
const RETHROWN = { body: `${DEPLOY} ${guarded('verify()', UNDO)}` };
const NAMES_BOTH = /(`echo v1 >live`|step "[^"]+") may have rolled back (`echo v2 >live`|step "[^"]+")/;

const ROLLBACKS = {
  'raised again': RETHROWN,
  'followed by fail': { body: `${DEPLOY} if not pcall(fs.read, 'online') then ${UNDO} fail 'unhealthy' end` },
  'chosen by the result of a read': { body: `${DEPLOY} if not fs.exists 'online' then ${UNDO} fail 'unhealthy' end` },
  'in nested steps': { body: `${step('deploy', DEPLOY)} ${guarded(step('check', 'verify()'), step('back', UNDO))}` },
  'in three steps': { recipe: `${step('deploy', DEPLOY)} ${guarded(step('check', 'verify()'), step('back', UNDO))}` },
  'in the step of the check': { recipe: `${step('deploy', DEPLOY)} ${step('check', guarded('verify()', UNDO))}` },
  'of a loop': { recipe: `each('deploy', { 'a' }, function() ${DEPLOY} end) ${guarded(step('check', 'verify()'), step('back', UNDO))}` },
  'in on_fail': { recipe: `on_fail(function() ${UNDO} end) ${step('s', `${DEPLOY} verify()`)}` },
  'in on_fail, of an earlier step': { recipe: `on_fail(function() ${UNDO} end) ${step('deploy', DEPLOY)} ${step('check', 'verify()')}` },
};

async function failed(t, situation, onReplay) {
  const project = create(t, situation, onReplay);
  await failAndRepair(project, situation);
  return project;
}

/** Leaves the question open at a terminal, and returns the unattended session that stops at it. */
async function leaveOpen(project) {
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/may have rolled back/, 'x');
  await terminal.exits(11);
  return asks(project, 'rollback');
}

for (const [name, situation] of Object.entries(ROLLBACKS)) {
  test(`a rollback ${name}: a terminal asks, and the suggested command deploys again`, async (t) => {
    const project = await failed(t, situation);
    const question = await leaveOpen(project);
    assert.match(question.report, NAMES_BOTH);
    assert.match(question.report, /Next:.*\n.*may repeat ".* idempotent\).*\n +runbook cancel/);
    assert.doesNotMatch(await startOver(project, question), /warning/);
    assertFiles(project, { live: 'v2' });
  });

  test(`a rollback ${name}: an unattended run stops, and names both sides`, async (t) => {
    const project = await failed(t, situation);
    assert.match((await asks(project, 'rollback', 'run a.lua --continue')).report, NAMES_BOTH);
    assertFiles(project, { live: 'v1' });
  });
}

test('the first suggestion ends the run, and --repeat is not an answer', async (t) => {
  const project = await failed(t, RETHROWN);
  await leaveOpen(project);
  await follow(project, await asks(project, 'rollback', 'resume --repeat s'), /./);
  assert.match((await project.runbook('status')).output, /cancelled/);
});

test('after an alert and fail, --reuse and then the first suggestion finish the run without a warning', async (t) => {
  const project = await failed(t, { body: `once 'echo x >>ledger' if not pcall(verify) then once ': >alert' fail 'unconfirmed' end` });
  await leaveOpen(project);
  assert.doesNotMatch(await follow(project, await asks(project, 'changed_read', 'resume --reuse s'), /./), /warning/);
  assertFiles(project, { ledger: 'x' });
});

for (const [kind, check] of [['changed_read', `query('ls'):find 'online'`], ['caught_failure', 'pcall(finish)']]) {
  test(`if --reuse has only led to the same failure, the next question suggests --repeat first: ${kind}`, async (t) => {
    const project = await failed(t, { body: `if not ${check} then process.sh ': >alert' fail 'offline' end` });
    await exits(project, 1, 'resume --reuse s');
    await follow(project, await asks(project, kind), /./);
  });
}

const FAILS_AFTER_REUSE = {
  'logs are collected before fail': { body: `if not query('ls'):find 'online' then idempotent ': >alert' query 'true' fail 'offline' end` },
  'a token has expired': {
    files: { token: 'old' }, repair: 'echo new >token', body: `local token = query 'cat token' idempotent('test ' .. token .. ' = new')`,
  },
};

for (const [name, situation] of Object.entries(FAILS_AFTER_REUSE)) {
  test(`after a second failure with --reuse, the first suggestion is cancel and the second helps: ${name}`, async (t) => {
    const project = await failed(t, situation);
    assert.match(suggestions((await exits(project, 1, 'resume --reuse s')).report)[0], /^resume/);
    const ended = await exits(project, 1, 'resume --reuse s');
    assert.match(ended.report, /Next:.*\n.*\n +runbook cancel .*\n.*\n +runbook resume \S+ --repeat s/);
    await follow(project, ended, /--repeat/);
  });
}

test('starting over reaches a deployment that another change has followed', async (t) => {
  const project = await failed(t, { recipe: step('deploy', DEPLOY) + step('tag', `idempotent ':'`) + step('check', guarded('verify()', UNDO)) });
  await startOver(project, await leaveOpen(project));
  assertFiles(project, { live: 'v2' });
});

for (const [when, reaction] of [['before', `finish() ${UNDO}`], ['after', `${UNDO} verify()`]]) {
  test(`the reaction to a failed nested step fails ${when} its rollback, and a resume completes it`, async (t) => {
    const project = await failed(t, { body: `${DEPLOY} ${guarded(step('check', `verify './online'`), reaction)}` });
    await exits(project, 1, 'resume');
    assert.match((await asks(project, 'rollback')).report, NAMES_BOTH);
  });
}

test('a backup is not retried after the stopped service was started again', async (t) => {
  const body = `once 'echo stopped >job' local ok, problem = pcall(once, 'test -e online; cp job backup')
    once 'echo running >job' if not ok then error(problem, 0) end`;
  const project = await failed(t, { body });
  await startOver(project, await leaveOpen(project));
  assertFiles(project, { backup: 'stopped', job: 'running' });
});

test('a retry at a terminal asks', async (t) => {
  const project = create(t, { options: `retry = { initial = '1ms', on = { 'RB0612' } }`, body: `${DEPLOY} ${guarded('verify()', `${UNDO} fs.write('online', '')`)}` });
  const terminal = new TerminalRun(project, ['run', 'a.lua']);
  await terminal.answer(/may have rolled back/, 'rerun');
  await terminal.exits(0);
  assertFiles(project, { live: 'v2' });
});

test('a resume from the web UI asks', async (t) => {
  const project = await failed(t, RETHROWN);
  const { run } = await status(project);
  const server = await serve(project);
  assert.match((await server.form(run, 'resume')).html.replaceAll('&gt;', '>'), NAMES_BOTH);
  await server.act(run, 'resume');
  await server.shows(run, /Rerun…/);
  await server.act(run, 'resume', '', { 'c.1': '--rerun' });
  await server.shows(run, /Succeeded/);
  assertFiles(project, { live: 'v2' });
});

test('undo and cancel do not ask about a rollback', async (t) => {
  const recipe = `finally(function() fs.write('ended', 'x') end)
    step('s', function() step('deploy', { undo = function() once ': >undone' end }, function() ${DEPLOY} end) ${guarded('verify()', UNDO)} end)`;
  for (const [command, undone] of [['undo @last --yes', ''], ['cancel @last', null]]) {
    const project = await failed(t, { recipe });
    await leaveOpen(project);
    await project.exits(0, ...command.split(' '));
    assertFiles(project, { ended: 'x', undone });
  }
});

test("on_replay = 'reuse' does not answer the question", async (t) => {
  assert.match((await asks(await failed(t, RETHROWN, 'reuse'), 'rollback')).report, NAMES_BOTH);
});

test('neither a rerun of the check nor a rename hides a rollback', async (t) => {
  assert.match((await asks(await failed(t, ROLLBACKS['in three steps']), 'rollback', 'resume --rerun check')).report, NAMES_BOTH);
  const repair = `sed -i "s/step('s', {/step('t', { renamed_from = 's'/" a.lua`;
  assert.match((await asks(await failed(t, { ...RETHROWN, repair }), 'rollback')).report, NAMES_BOTH);
});

test('the first answer makes an idempotent change again that only a rollback has followed', async (t) => {
  const project = await failed(t, { body: `fs.write('live', 'v2') ${guarded('verify()', step('revert', UNDO))}` });
  await follow(project, await asks(project, 'repeated_change'), /./);
  assertFiles(project, { live: 'v2' });
});

test('an interrupted rollback is reported after its failure has been reused', async (t) => {
  const check = guarded(`process.sh 'test -e online'`, `process.sh 'echo v1 >live; kill -9 $$'`);
  const project = await failed(t, { recipe: `${step('a', DEPLOY)} ${step('s', check)}`, exit: 11 });
  await project.exits(0, 'mark', '@last', 's', 'call-done', '--reason', 'seen');
  await asks(project, 'caught_failure');
  await exits(project, 1, 'resume --reuse s');
  assert.match((await asks(project, 'rollback')).report, /may have rolled back/);
});

test('a rollback is reported if --reuse has skipped the idempotent change', async (t) => {
  const project = await failed(t, { body: `fs.write('live', 'v2') ${guarded('finish()', step('revert', UNDO))}` });
  await asks(project, 'repeated_change');
  assert.match((await asks(project, 'rollback', 'resume --reuse s')).report, /may have rolled back fs.write/);
});

test("a rollback is reported if on_replay = 'reuse' has skipped the idempotent change", async (t) => {
  const revert = step('revert', `fs.write('live', 'v1')`);
  const project = await failed(t, { body: `fs.write('live', 'v2') ${guarded('verify()', revert)}` }, 'reuse');
  assert.match((await asks(project, 'rollback')).report, /may have rolled back fs.write/);
});

const KILLED_UNDO = `once 'echo v1 >live; kill -9 $$'`;
const MARKED_ROLLBACKS = {
  'of a once call': `${DEPLOY} ${guarded('verify()', KILLED_UNDO)}`,
  'of an idempotent call': `idempotent 'echo v2 >live' ${guarded('verify()', KILLED_UNDO)}`,
  'after a failed change': `idempotent 'echo v2 >live' ${guarded(`idempotent 'test -e online'`, KILLED_UNDO)}`,
};

for (const [name, body] of Object.entries(MARKED_ROLLBACKS)) {
  for (const failures of [1, 2]) {
    test(`an interrupted rollback ${name} is reported after it was marked as done, and failure ${failures} of the check`, async (t) => {
      const project = create(t, { body });
      await exits(project, 11, 'run a.lua');
      await project.exits(0, 'mark', '@last', 's', 'call-done', '--reason', 'seen');
      if (failures === 2) await exits(project, 1, 'resume --reuse s');
      project.write('online', '');
      let { conflict, report } = await exits(project, 11, 'resume');
      if (conflict === 'changed_read') ({ report } = await asks(project, 'rollback', 'resume --repeat s'));
      assert.match(report, /echo v1 >live.*(may have rolled back|if it was a rollback)/);
    });
  }
}

const NO_ROLLBACKS = {
  'an on_fail function that only reads': `on_fail(function() log(query 'ls') end) ${step('s', `${DEPLOY} verify()`)}`,
  'an alert without an earlier change': `${step('list', `query 'ls'`)} ${step('s', guarded('verify()', UNDO))}`,
  'a fallback before another failure': `${step('a', DEPLOY)} pcall(step, 'b', function() fail 'no' end) ${step('c', UNDO)} ${step('d', 'verify()')}`,
  'the work of other items': `each('e', { 1, 2, 3 }, { keep_going = true }, function(n) if n == 2 then verify() end ${DEPLOY} end)`,
  'restoring a file that the step writes again': `${step('a', DEPLOY)} ${step('s', `fs.write('f', '2') ${guarded('verify()', `fs.write('f', '1')`)}`)}`,
};

for (const [name, recipe] of Object.entries(NO_ROLLBACKS)) {
  test(`${name} is not a possible rollback`, async (t) => {
    assert.doesNotMatch((await exits(await failed(t, { recipe }), 0, 'resume')).report, /warning/);
  });
}

test('work before a failure is not taken for a rollback', async (t) => {
  const body = `fs.copy('default', 'live') if fs.exists 'new' then fs.copy('new', 'live') fs.remove 'new' end verify()`;
  const project = create(t, { body, files: { default: 'v1', new: 'v2' } });
  await exits(project, 1, 'run a.lua');
  project.write('online', '');
  const question = await asks(project, 'repeated_change');
  assert.match(suggestions(question.report)[0], /--reuse s/);
  await reuseAll(project, question);
  assert.equal(project.read('live'), 'v2');
});

/** Returns a project whose run was killed in its rollback, and whose check now passes. */
async function killedInRollback(t) {
  const rollback = step('react', `once 'kill -9 $PPID; sleep 10'`);
  const project = create(t, { recipe: [step('release', DEPLOY), step('check', guarded('finish()', rollback))].join('\n') });
  await exits(project, null, 'run a.lua');
  project.write('online', '');
  return project;
}

test('the advice marks an interrupted rollback that the recipe no longer reaches', async (t) => {
  const project = await killedInRollback(t);
  await asks(project, 'caught_failure');
  await asks(project, 'rollback', 'resume --repeat check');
  const { report } = await exits(project, 11, 'resume --reuse check');
  assert.match(suggestions(report)[0], /^(logs|show) /, `a plain resume would stop again:\n${report}`);
  assert.match(suggestions(report).join('\n'), /mark \S+ check\/react not-done/);
  await project.exits(0, 'mark', '@last', 'check/react', 'not-done', '--reason', 'checked');
  await exits(project, 0, 'resume');
});

test('a suggested rewind says that an interrupted rollback must be marked first', async (t) => {
  const project = await killedInRollback(t);
  await asks(project, 'caught_failure');
  const { report } = await asks(project, 'rollback', 'resume --repeat check');
  assert.match(report, /After you mark the interrupted call.*\n +runbook rewind /);
});

for (const [corrected, channel] of [['channel', "fs.read 'channel'"], ['a.lua', "'stabel'"]]) {
  for (const [answer, live] of [['--rerun', 'v2'], ['--reuse', 'v1']]) {
    test(`an interrupted rollback is reported after its check was corrected in ${corrected}, and ${answer} answers`, async (t) => {
      const rollback = `idempotent 'echo v1 >live; kill -9 $PPID; sleep 10'`;
      const body = `${DEPLOY} ${guarded(`query('test stable = ' .. ${channel})`, rollback)}`;
      const project = create(t, { body, files: { channel: 'stabel' } });
      await exits(project, null, 'run a.lua');
      project.write(corrected, project.read(corrected).replace('stabel', 'stable'));
      await asks(project, 'rollback', 'resume --repeat s');
      await exits(project, 0, `resume ${answer} s`);
      assertFiles(project, { live });
    });
  }
}

/** Returns a project that was killed in the rollback of an earlier step, and whose check is corrected. */
async function correctedAfterKill(t, ending) {
  const check = guarded(`query('test new = ' .. fs.read 'conf')`, `idempotent 'echo v1 >live; kill -9 $PPID; sleep 10'`);
  const recipe = `${step('deploy', DEPLOY)} ${step('s', `${check} ${ending}`)}`;
  const project = create(t, { recipe, files: { conf: 'old' } });
  await exits(project, null, 'run a.lua');
  project.write('conf', 'new');
  return project;
}

test('after a kill in a rollback, starting over includes the step that was rolled back', async (t) => {
  const project = await correctedAfterKill(t, '');
  const question = await asks(project, 'changed_read');
  await startOver(project, question);
  assertFiles(project, { live: 'v2' });
  assert.match(question.report, /in step "\w+" may have rolled back step "deploy"/);
});

test('after a kill in a rollback, skip() does not hide it', async (t) => {
  await asks(await correctedAfterKill(t, "skip 'nothing else'"), 'rollback', 'resume --repeat s');
});

test('after a kill, a caught failure with a new temporary path is not taken for a rollback', async (t) => {
  const body = `pcall(verify, fs.temp() .. '/x') idempotent 'test -e online || kill -9 $PPID'`;
  const project = create(t, { recipe: `${step('deploy', DEPLOY)} ${step('s', body)}` });
  await failAndRepair(project, { exit: null });
  assert.deepEqual((await exits(project, 0, 'resume')).rollbacks, []);
});
