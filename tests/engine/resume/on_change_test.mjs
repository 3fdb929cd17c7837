// The plan for a correction, and the option on_change. The file `live` records each side effect.
import assert from 'node:assert/strict';

import { Project } from '../../support/project.mjs';
import { CHECKOUTS, SAME_DIRECTORY, inPlace, test, testIn } from '../../support/resume_place.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

const COMMIT = 'git add -A; git -c user.name=a -c user.email=a@example.com commit -qm change';
const PRELUDE = `local sh = require('process').sh
local function act(text) sh { 'echo ' .. text .. ' >>live', idempotent = true } end
local function build() act 'build $(cat src)' end
local function back_up() act 'backup' end
local function pay() sh 'echo pay >>live' end
local function check() sh { 'test -e online', reads = true } end`;
const RERUN = "{ on_change = 'rerun' }, ";
const REUSE = "{ on_change = 'reuse' }, ";

class Checkout extends inPlace(Project, ['online', 'live']) {
  /** Commits the steps, which a failing check follows, and runs them. */
  static async failed(t, steps, ...args) {
    const project = new Checkout(t);
    project.write('.gitignore', 'live\nonline\ndata.db\n.runbook\ntmux*\n');
    project.write('src', 'v1');
    project.write('data.db', 'monday');
    project.edit(steps);
    await project.sh(`git init -q; ${COMMIT}`);
    await project.exits(1, 'run', 'r.lua', ...args);
    project.write('online', '');
    return project;
  }

  static async corrected(t, steps, ...args) {
    const project = await Checkout.failed(t, steps, ...args);
    project.write('src', 'v2');
    return project;
  }

  edit(steps) {
    this.write('r.lua', `${PRELUDE}\n${steps}\nstep('check', check)\n`);
  }

  assertEffects(...effects) {
    assert.deepEqual(this.lines('live'), effects);
  }
}

const release = (build = '', backup = '') => `step('build', ${build}build) step('back up', ${backup}back_up)`;

testIn(CHECKOUTS, 'the printed options answer the open question', async (t) => {
  const project = await Checkout.corrected(t, release());
  const question = await project.exits(11, 'resume');
  assert.match(question, /"build" is outdated\.\n +To decide in the recipe: on_change = 'rerun'\n/);
  assert.match(question, /"back up" follows "build"\.\n.*on_change = 'reuse'\n/);
  project.edit(release(RERUN, REUSE));
  const output = await project.exits(0, 'resume');
  assert.match(output, /src has changed .*, so this resume repeats "build"\n/);
  assert.doesNotMatch(output, /warning/);
  project.assertEffects('build v1', 'backup', 'build v2');
});

testIn(SAME_DIRECTORY, 'an option that has been changed or removed no longer decides', async (t) => {
  const project = await Checkout.corrected(t, release(RERUN, RERUN));
  project.edit(release(RERUN));
  assert.match(await project.exits(11, 'resume'), /--rerun build --ANSWER 'back up'\n/);
  project.edit(release(RERUN, REUSE));
  await project.exits(0, 'resume');
  project.assertEffects('build v1', 'backup', 'build v2');
});

testIn(CHECKOUTS, 'adding options to nested steps does not outdate the step around them', async (t) => {
  const nested = (...options) => `step('release', function() ${release(...options)} end)
    step('pay', ${options[1] ?? ''}function() pay() step('note', ${options[1] ?? ''}function() end) end)`;
  const project = await Checkout.corrected(t, nested());
  assert.match(await project.exits(11, 'resume'), /--ANSWER release\/build --ANSWER 'release\/back up' --ANSWER pay\n/);
  project.edit(nested(RERUN, REUSE));
  await project.exits(0, 'resume');
  project.assertEffects('build v1', 'backup', 'pay', 'build v2');
});

test('the question says that an option belongs on the nested step', async (t) => {
  const project = await Checkout.corrected(t, `step('build', ${RERUN}build)
    step('release', { on_change = 'rerun', idempotent = true }, function() step('pay', function() pay() end) end)`);
  assert.match(await project.exits(11, 'resume'), /idempotent = true on the nested step itself;/);
});

testIn(SAME_DIRECTORY, 'a commit that only adds options does not move HEAD for a step that has run Git', async (t) => {
  const steps = (options = '') => `step('stamp', function() sh 'git log -1 >/dev/null; echo stamp >>live' end)
    step('snapshot', ${options}function() act '$(cat data.db)' end)`;
  const project = await Checkout.failed(t, steps());
  project.write('data.db', 'tuesday');
  assert.match(await project.exits(11, 'resume'), /on_replay = 'reuse' if the file is live data/);
  project.edit(steps("{ on_replay = 'reuse' }, "));
  await project.sh(COMMIT);
  await project.exits(0, 'resume');
  project.assertEffects('stamp', 'monday');
});

test('a commit that also changes the code of the recipe does', async (t) => {
  const steps = "step('stamp', { on_change = 'reuse' }, function() sh 'git log -1 >/dev/null' end)";
  const project = await Checkout.failed(t, steps);
  project.edit(`${steps} step('more', check)`);
  await project.sh(COMMIT);
  assert.match(await project.exits(11, 'resume'), /--ANSWER stamp\n/);
});

testIn(SAME_DIRECTORY, 'the printed option releases a blocked nightly job', async (t) => {
  const steps = (options = '') => `step('snapshot', ${options}function() act '$(cat data.db)' end)`;
  const night = (day) => ['run', 'r.lua', '--continue', '--once-for', day];
  const project = await Checkout.failed(t, steps(), ...night('1').slice(2));
  project.write('data.db', 'tuesday');
  assert.match(await project.exits(11, ...night('2')), /on_replay = 'reuse'/);
  project.write('data.db', 'wednesday');
  project.edit(steps("{ on_replay = 'reuse' }, "));
  await project.sh(COMMIT);
  await project.exits(0, ...night('3'));
  project.assertEffects('monday', 'wednesday');
});

test('a non-idempotent call needs both printed options', async (t) => {
  const steps = (options) => `step('build', ${options}function() sh 'cat src >>live; echo >>live' end)`;
  const project = await Checkout.corrected(t, steps(RERUN));
  assert.match(await project.exits(11, 'resume'), /it is not idempotent\.\n.*on_change = 'rerun', idempotent = true\n/);
  project.edit(steps("{ on_change = 'rerun', idempotent = true }, "));
  await project.exits(0, 'resume');
  project.assertEffects('v1', 'v2');
});

test('an outdated start repeats the stop before it', async (t) => {
  const steps = (options) => `step('stop', ${options}function() act 'stop' end) step('start', ${options}build)`;
  const project = await Checkout.corrected(t, steps(''));
  assert.match(await project.exits(11, 'resume'), /--ANSWER stop --ANSWER start\n/);
  project.edit(steps(RERUN));
  const output = await project.exits(0, 'resume');
  assert.doesNotMatch(output, /exit=11/);
  project.assertEffects('stop', 'build v1', 'stop', 'build v2');
});

test('an earlier step without the option causes no question before the last side effect', async (t) => {
  const project = await Checkout.corrected(t, `step('pay', pay) step('build', ${RERUN}build)`);
  await project.exits(0, 'resume');
  project.assertEffects('pay', 'build v1', 'build v2');
});

test('the outdated item of a loop has an answer of its own', async (t) => {
  const project = await Checkout.corrected(t, `step('prepare', back_up)
    each('send', { 'a', 'b', 'c' }, function(key) act(key == 'b' and '$(cat src)' or key) end)`);
  assert.match(await project.exits(11, 'resume'), /--ANSWER prepare --ANSWER send --ANSWER send\/b\n/);
  await project.exits(0, 'resume', '--reuse', 'prepare', '--reuse', 'send', '--rerun', 'send/b');
  project.assertEffects('backup', 'a', 'v1', 'c', 'v2');
});

test('a release that has been tagged can be kept as a whole', async (t) => {
  const project = await Checkout.corrected(t, `step('build', ${RERUN}build) step('tag', function() sh 'git tag v1' end)`);
  await project.sh(COMMIT);
  assert.match(await project.exits(11, 'resume'), /git tag -d v1[^]*resume \S+ --ANSWER build --ANSWER tag\n/);
});

test('a decided plan is carried out if an old result fails the recipe between steps', async (t) => {
  const project = await Checkout.corrected(t, `local text = step('read', function() return require('fs').read 'src' end)
    if text ~= 'v2' then fail 'too old' end step('build', build)`);
  await project.exits(0, 'resume');
  project.assertEffects('build v2');
});

test('a variable that a script file expands outdates its step', async (t) => {
  const project = new Checkout(t, { TARGET: 'staging' });
  project.write('deploy.sh', 'echo "$TARGET" >>live');
  project.edit(`step('deploy', ${RERUN}function() sh { 'sh deploy.sh', idempotent = true } end)`);
  await project.exits(1, 'run', 'r.lua');
  project.write('online', '');
  project.env.TARGET = 'production';
  await project.exits(0, 'resume');
  project.assertEffects('staging', 'production');
});

const UNDECIDED = {
  'a step that inherits reuse from the step around a repeated one': [
    `step('all', ${REUSE}function() step('build', ${RERUN}build) step('record', back_up) end)`, 'all/record'],
  'a call that the enclosing step has made afterwards': [`step('all', ${RERUN}function() step('build', build) pay() end)`, 'all'],
  'a finished call of the failed step': [`step('build', ${RERUN}build) step('ship', function() pay() check() end)`, 'ship'],
  'a caught failure': [`step('build', ${RERUN}build) pcall(step, 'try', check) step('log', ${RERUN}back_up)`, 'try'],
  'a saved value that inherits the option': [
    `step('all', ${RERUN}function() build() step('count', function() return 3 end) step('stop', back_up) end)`, 'all/count'],
  'a result for an undo': [
    "step('build', { on_change = 'rerun', undo = back_up }, function() build() return 'old' end)", 'build'],
  'the side effect of a step around a check': [
    "step('all', function() back_up() step('lint', function() sh { 'cat src', reads = true } end) end)", 'all/lint'],
};
for (const [name, [steps, step]] of Object.entries(UNDECIDED)) {
  test(`the plan asks about ${name}`, async (t) => {
    const project = await Checkout.corrected(t, steps);
    const before = project.lines('live');
    assert.match(await project.exits(11, 'resume'), new RegExp(`runbook resume \\S+( --rerun \\S+)* --ANSWER ${step}\n`));
    project.assertEffects(...before);
  });
}

test('a called recipe does not inherit the option', async (t) => {
  const project = new Checkout(t);
  project.write('child.lua', `${PRELUDE} step('back up', back_up)`);
  project.write('src', 'v1');
  project.edit(`step('all', ${RERUN}function() build() run_recipe 'child.lua' end)`);
  await project.exits(1, 'run', 'r.lua');
  project.write('src', 'v2');
  assert.match(await project.exits(11, 'resume'), /--rerun all --ANSWER 'all\/child\/back up'\n/);
});

test('a rerun keeps a nested step that --reuse names, with its random value', async (t) => {
  const project = await Checkout.corrected(t, "step('all', function() build() step('pay', function() act(uuid()) end) end)");
  const [, key] = project.lines('live');
  await project.exits(0, 'resume', '--rerun', 'all', '--reuse', 'all/pay');
  project.assertEffects('build v1', key, 'build v2');
});

test('a dry run previews the reruns of a decided plan, and names the question of another', async (t) => {
  const project = await Checkout.corrected(t, release(RERUN, REUSE));
  const preview = await project.exits(0, 'resume', '--dry-run');
  assert.match(preview, /so a resume repeats "build"/);
  assert.match(preview, /echo build/);
  assert.doesNotMatch(preview, /echo backup|keeps that work/);
  project.edit(release());
  assert.match(await project.exits(0, 'resume', '--dry-run'), /A resume first asks whether "build" runs again/);
  project.assertEffects('build v1', 'backup');
});

test('JSON has the verdicts in choices, and no placeholder in next', async (t) => {
  const project = await Checkout.corrected(t, release(RERUN));
  await project.exits(11, 'resume');
  const status = JSON.parse((await project.runbook('status', '--output', 'json')).stdout);
  assert.deepEqual(status.choices[0].steps,
    [{ step: 'build', verdict: 'rerun', outdated: true }, { step: 'back up', verdict: 'undecided', outdated: false }]);
  assert.match(status.next[0], /^runbook status /);
  assert.doesNotMatch(status.next.join(), /ANSWER/);
});

test('a terminal asks about each undecided step, and once about a loop', async (t) => {
  const project = await Checkout.corrected(t, `${release()} each('copy', { 'a', 'b' }, act)`);
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/src has changed[^]*"build" is outdated/, 'e');
  await terminal.answer(/"back up" follows "build"/, 'u');
  await terminal.answer(/"copy" follows "build"/, 'e');
  await terminal.exits(0);
  project.assertEffects('build v1', 'backup', 'a', 'b', 'build v2', 'a', 'b');
});

test('a terminal asks nothing more if the outdated step is kept', async (t) => {
  const project = await Checkout.corrected(t, `${release()} step('copy', ${RERUN}function() act 'copy' end)`);
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/"build" is outdated/, 'u');
  await terminal.exits(0);
  project.assertEffects('build v1', 'backup', 'copy');
});

test('a terminal asks the same questions about a changed parameter', async (t) => {
  const project = await Checkout.failed(t, `local p = recipe { params = { name = param.string { default = 'a' } } }
    step('build', function() act(p.name) end) step('back up', back_up)`);
  const terminal = new TerminalRun(project, ['resume', '-p', 'name=b']);
  await terminal.answer(/RB0108[^]*"build" is outdated/, 'e');
  await terminal.answer(/"back up" follows "build"/, 'u');
  await terminal.exits(0);
  project.assertEffects('a', 'backup', 'b');
});

testIn(SAME_DIRECTORY, 'run replaces a failed run once the present recipe allows that', async (t) => {
  const ending = "finally(function() act 'clean' end) ";
  const project = await Checkout.corrected(t, `${ending}step('build', build)`);
  assert.match(await project.exits(12, 'run', 'r.lua'), /Next:\n.*\n +runbook run r.lua --ANSWER\n/);
  project.edit(`${ending}step('build', ${RERUN}build)`);
  assert.match(await project.exits(0, 'run', 'r.lua'), /Cancelling run /);
  project.assertEffects('build v1', 'clean', 'build v2', 'clean');
});

test('run does not replace a run whose parameter was given, and now has its default', async (t) => {
  const project = await Checkout.failed(t, `local p = recipe { params = { site = param.string { default = 'us' } } }
    step('pause', ${RERUN}function() act(p.site) end)`, '-p', 'site=eu');
  await project.exits(12, 'run', 'r.lua');
  await project.exits(0, 'run', 'r.lua', '-p', 'site=eu');
  project.assertEffects('eu', 'eu');
});

test('Enter selects nothing when run meets an unfinished run', async (t) => {
  const project = await Checkout.failed(t, "step('pay', pay)");
  const terminal = new TerminalRun(project, ['run', 'r.lua']);
  await terminal.expect('sh[o]w:');
  terminal.press('Enter');
  await terminal.expect('sh[o]w:');
  terminal.press('r', 'Enter');
  await terminal.expect('exit 0.');
  project.assertEffects('pay');
});

test('only a step or a loop takes the option, and only its three values', async (t) => {
  const project = new Project(t);
  for (const source of [
    "recipe { on_change = 'rerun' }", "group('g', { on_change = 'rerun' }, function() end)",
    "gate('g', { on_change = 'reuse' })", "step('s', { on_change = 'repeat' }, function() end)"]) {
    project.write('r.lua', source);
    const { code, output } = await project.runbook('run', 'r.lua', '--fresh');
    assert.ok(code === 1 || code === 3, output);
    assert.match(output, /on_change/);
  }
});
