// env_file in a recipe's header gives the whole run the variables of its files.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

const HEAD = "recipe { env_file = '.env' } local sh = require('process').sh";
const WRITE = `step('write', function() sh { 'echo "$STAGE" >>seen', idempotent = true } end)`;
const CHECK = "step('check', function() sh { 'test -e ready', reads = true } end)";

function projectWith(t, recipe, env = {}) {
  const project = new Project(t, env);
  project.write('.env', 'STAGE=staging\n');
  project.write('r.lua', recipe);
  return project;
}

test('commands, tools, services, handlers, parameters, env and secret get the variables, and the store does not', async (t) => {
  const project = projectWith(t, `local p = recipe { env_file = '.env', params = { host = param.string { env = 'PGHOST' } } }
    local sh, service = require('process').sh, require 'service'
    local token, word = secret('token', { env = 'PGPASSWORD' }), env 'WORD'
    local early = setup(function() return #sh { 'echo "$WORD"', reads = true }.text end)
    finally(function() sh 'echo "finally $WORD" >>seen' end)
    step('use', function()
      sh { 'echo "$WORD $PGHOST $CI $T" >>seen; echo "$PGPASSWORD $URL"', env = { T = token } }
      service.start { 'sh', '-c', 'echo "service $WORD $PGHOST" >>seen; echo up; exec sleep 60', name = 'app', ready = { log = 'up' } }
      service.stop 'app'
      sh 'git init -q .'
      require('git').commit('First', { files = { 'r.lua' } })
    end)
    output { host = p.host, lengths = early .. ' ' .. #word }`);
  const identity = ['AUTHOR', 'COMMITTER'].map((who) => `GIT_${who}_NAME=Ada\nGIT_${who}_EMAIL=ada@example.com\n`).join('');
  project.write('.env', `WORD=unrecorded\nPGHOST=db1\nCI=yes\nPGPASSWORD=file-token\nURL=amqp://app:file-password@mq\n${identity}`);
  const output = await project.exits(0, 'run', 'r.lua', '-v');
  assert.match(output, /host: +db1\n.*lengths: +10 10/);
  assert.match(output, /\[secret token\] amqp:\/\/app:\[secret\]@mq/);
  assert.deepEqual(project.lines('seen'), ['unrecorded db1 yes file-token', 'service unrecorded db1', 'finally unrecorded']);
  assert.equal(await project.sh('git log --format=%an'), 'Ada');
  assert.equal(await project.sh("grep -rlE 'unrecorded|file-token|file-password' .runbook || :"), '');
});

test('a call wins, then the environment with a warning, and then the last file', async (t) => {
  const project = projectWith(t, `recipe { env_file = { '.env', 'more/local' } }
    step('use', function() require('process').sh { 'echo $A $B $C $D $SAME \${GONE-unset} >seen', env = { A = 'call', GONE = false } } end)`,
  { A: 'shell', B: 'shell', SAME: 'same' });
  project.write('.env', 'A=first\nB=$overridden\nC=first\nD=first\nSAME=same\nGONE=1\n');
  project.write('more/local', Buffer.from('\ufeffexport C="last" # comment\r\n', 'utf16le'));
  await project.sh('git init -q .');
  const output = await project.sh(`cd more && ${runbook} run ../r.lua 2>&1`);
  assert.match(output.replace(/\s+/g, ' '), /warning: the environment overrides .*env_file: A, B(?!, SAME)/);
  assert.equal(project.read('seen'), 'call shell last first same unset\n');
});

for (const [problem, content, message] of [
  ['a line without a name', 'A=1\nhunter2\n', /env_file .env: line 2 does not have the form NAME=VALUE/],
  ['a name with a space', 'my hunter2=1\n', /line 1 does not have the form/],
  ['a reference', '\nA=${hunter2}\n', /line 2: A contains \$\{…\}/],
  ['an open quote', 'A="hunter2\n', /line 1: A starts with a quote/],
  ['ciphertext', 'A=ENC[AES256_GCM,hunter2]\n', /still encrypted/],
  ['a setting of runbook', 'RUNBOOK_STATE=hunter2\n', /RUNBOOK_STATE configures runbook itself/],
  ['no content', '\n', /is empty/],
]) {
  test(`a file with ${problem} is rejected without its values`, async (t) => {
    const project = projectWith(t, `${HEAD} ${WRITE}`);
    project.write('.env', content);
    const output = await project.exits(2, 'run', 'r.lua');
    assert.match(output.replace(/\s+/g, ' '), message);
    assert.doesNotMatch(output, /hunter2/);
  });
}

test('a missing file stops a run and a plan, but neither a check nor a test', async (t) => {
  const project = projectWith(t, `${HEAD} output { stage = env('STAGE', 'none') }
    step('read', function() log(sh { 'echo "read $STAGE"', reads = true }.text) end)`);
  project.write('r_test.lua', `local test = require 'test'
    test('only its own file counts', function()
      test.equal(test.run('r.lua', { calls = { process = {} } }).outputs.stage, 'none')
      test.equal(test.run('r.lua', { calls = { process = {} }, files = { ['.env'] = 'STAGE=test' } }).outputs.stage, 'test')
    end)`);
  await project.exits(0, 'test');
  assert.match(await project.exits(0, 'plan', 'r.lua', '-o', 'json'), /read staging/);
  await project.sh('rm .env');
  for (const command of ['run', 'plan', 'doctor']) {
    const { code, output } = await project.runbook(command, 'r.lua');
    assert.notEqual(code, 0, output);
    assert.match(output.replace(/\s+/g, ' '), /env_file \S+\/.env does not exist/);
  }
  await project.exits(0, 'check', 'r.lua');
  for (const value of ['true', "''", "{ path = '.env' }", '{ 1 }']) {
    project.write('r.lua', `recipe { env_file = ${value} }`);
    assert.match((await project.runbook('check', 'r.lua')).output.replace(/\s+/g, ' '), /env_file"? (must be a path|cannot be)/);
  }
});

for (const [user, step] of [
  ['a command', WRITE],
  ['env() in a step', "step('write', function() require('fs').write('seen', env 'STAGE') end)"],
  ['env() before a step', "local stage = env 'STAGE' step('write', function() require('fs').write('seen', stage) end)"],
  ['the default of env()', "local stage = env('LATE', 'staging') step('write', function() require('fs').write('seen', stage) end)"],
]) {
  test(`a resume asks about a correction after ${user}, and a rerun applies it`, async (t) => {
    const project = projectWith(t, `${HEAD} ${step} ${CHECK}`);
    await project.exits(1, 'run', 'r.lua');
    project.write('r.lua', `${project.read('r.lua')} step('appended', function() end)`);
    await project.exits(1, 'resume');
    project.write('.env', 'STAGE=live\nLATE=live\n');
    project.write('ready', '');
    assert.match(await project.exits(11, 'resume'), /\.env has changed[^]*write/);
    await project.exits(0, 'resume', '--rerun', 'write');
    assert.equal(project.lines('seen').at(-1), 'live');
  });
}

test('a correction that no finished step could have used asks nothing', async (t) => {
  const project = projectWith(t, `${HEAD} step('note', function() require('fs').write('note', 'x') end)
    step('deploy', function() sh { 'test "$STAGE" = live', idempotent = true } end)`);
  await project.exits(1, 'run', 'r.lua');
  project.write('.env', 'STAGE=live\n');
  await project.exits(0, 'resume');
});

test('an edit while a terminal waits reaches the later steps', async (t) => {
  const project = projectWith(t, `${HEAD} gate 'go' ${WRITE}`);
  const terminal = new TerminalRun(project, ['run', 'r.lua']);
  await terminal.expect('your choice:');
  project.write('.env', 'STAGE=live\n');
  terminal.press('a', 'Enter');
  await terminal.exits(0);
  assert.deepEqual(project.lines('seen'), ['live']);
});

test('an edit while a terminal waits asks about the steps before it', async (t) => {
  const project = projectWith(t, `${HEAD} ${WRITE} gate 'go' step('later', function() sh 'echo "later $STAGE" >>seen' end)`);
  const terminal = new TerminalRun(project, ['run', 'r.lua']);
  await terminal.expect('your choice:');
  project.write('.env', 'STAGE=live\n');
  terminal.press('a', 'Enter');
  assert.match(await terminal.expect('your choice:'), /\.env has changed/);
  assert.deepEqual(project.lines('seen'), ['staging']);
});

test('another checkout uses its own ignored file', async (t) => {
  const project = projectWith(t, `recipe { env_file = { 'shared.env', '.env' } } local sh = require('process').sh
    ${WRITE} gate 'go' output { both = step('use', function() return sh 'echo "$STAGE $SIZE"'.text end) }`);
  project.write('shared.env', 'SIZE=1\n');
  project.write('.gitignore', '.env\nseen\n');
  await project.sh('git init -q . && git add . && git -c user.name=A -c user.email=a@example.com commit -qm First');
  await project.exits(10, 'run', 'r.lua');
  const other = new Project(t);
  await other.sh(`git clone -q ${project.root} . && cp -a ${project.path('.runbook')} .`);
  assert.ok((await other.exits(3, 'resume', '--approve', 'go')).includes(other.path('.env')));
  other.write('.env', 'STAGE=other\n');
  assert.match(await other.exits(0, 'resume', '--approve', 'go'), /both: +other 1/);
});

test('an undo needs consent if the file has changed or is gone, but not after the run has edited it', async (t) => {
  const project = projectWith(t, `${HEAD}
    step('create', { undo = function() sh 'echo "undo $STAGE" >>seen' end }, function() sh 'echo ID=1 >>.env' end)`);
  await project.exits(0, 'run', 'r.lua');
  await project.exits(0, 'undo', '@last', '--yes');
  await project.exits(0, 'run', 'r.lua');
  project.write('.env', 'STAGE=live\n');
  assert.match(await project.exits(12, 'undo', '@last', '--yes'), /\.env has changed[^]*runbook undo .*--accept-files/);
  await project.sh('rm .env');
  assert.match(await project.exits(12, 'undo', '@last', '--yes'), /runbook undo .*--accept-files/);
  project.env.STAGE = 'exported';
  await project.exits(0, 'undo', '@last', '--yes', '--accept-files');
  assert.deepEqual(project.lines('seen'), ['undo staging', 'undo exported']);
});

test('a cancel needs the file only for a handler', async (t) => {
  const project = projectWith(t, `${HEAD} local stage = env 'STAGE' ${WRITE} gate 'go'`);
  await project.exits(10, 'run', 'r.lua');
  await project.sh('mv .env saved');
  await project.exits(0, 'cancel', '@last');
  project.write('r.lua', `${HEAD} finally(function() sh 'echo "cleanup \${STAGE:-}" >>seen' end) gate 'go'`);
  await project.sh('mv saved .env');
  await project.exits(10, 'run', 'r.lua');
  await project.sh('rm .env');
  assert.match(await project.exits(12, 'cancel', '@last'), /runbook cancel .*--accept-files/);
  await project.exits(0, 'cancel', '@last', '--accept-files');
  assert.deepEqual(project.lines('seen'), ['staging', 'cleanup ']);
});

test("a called recipe inherits the variables, and its own file must be one of its caller's", async (t) => {
  const project = projectWith(t, `${HEAD} run_recipe 'child.lua'`);
  for (const header of ['recipe {}', "recipe { env_file = './.env' }"]) {
    project.write('child.lua', `${header} local sh = require('process').sh ${WRITE}`);
    await project.exits(0, 'run', 'r.lua');
  }
  project.write('child.lua', "recipe { env_file = 'other.env' }");
  project.write('computed.lua', `${HEAD} run_recipe(env('CHILD', 'child.lua'))`);
  for (const args of [['check', 'r.lua'], ['run', 'computed.lua']]) {
    const { code, output } = await project.runbook(...args);
    assert.notEqual(code, 0, output);
    assert.match(output.replace(/\s+/g, ' '), /has the env_file other.env, which the run's recipe must list too/);
  }
  assert.deepEqual(project.lines('seen'), ['staging', 'staging']);
});

test('a resume asks if the header names another file, but not if it names its first one', async (t) => {
  const project = projectWith(t, `${HEAD} ${WRITE} ${CHECK}`);
  project.write('production.env', 'STAGE=production\n');
  await project.exits(1, 'run', 'r.lua');
  project.write('r.lua', `${HEAD.replace('.env', 'production.env')} ${WRITE} ${CHECK}`);
  project.write('ready', '');
  assert.match(await project.exits(11, 'resume'), /RB1227 +\.env has changed[^]*--ANSWER write/);
  await project.exits(0, 'resume', '--from', 'write');
  assert.deepEqual(project.lines('seen'), ['staging', 'production']);

  const check = `step('check', function() sh { 'test "$STAGE" = staging', reads = true } end)`;
  project.write('r.lua', `local sh = require('process').sh ${WRITE} ${check}`);
  await project.exits(1, 'run', 'r.lua');
  project.write('r.lua', `${HEAD} ${WRITE} ${check}`);
  await project.exits(0, 'resume');
});

test('a variable that is exported later does not change what env has returned', async (t) => {
  const project = projectWith(t, `${HEAD} local names = env 'STAGE' .. ' ' .. env('REGION', 'eu')
    step('first', function() end) ${CHECK}
    step('last', function() require('fs').write('seen', names) end)`);
  await project.exits(1, 'run', 'r.lua');
  project.write('ready', '');
  Object.assign(project.env, { STAGE: 'production', REGION: 'us' });
  await project.exits(0, 'resume');
  assert.equal(project.read('seen'), 'staging eu');
});

test('an undo accepts the file that a killed session has loaded', async (t) => {
  const project = projectWith(t, `${HEAD}
    step('check', function() sh { 'test "$STAGE" = live', reads = true } end)
    step('act', { undo = function() sh 'echo "undo $STAGE" >>seen' end }, function() sh 'echo "$STAGE" >>seen' end)
    step('crash', function() sh { 'kill -9 $PPID', idempotent = true } end)`); // a read could start before `act` is committed
  await project.exits(1, 'run', 'r.lua');
  project.write('.env', 'STAGE=live\n');
  await project.exits(null, 'resume');
  await project.exits(0, 'undo', '@last', '--yes');
  assert.deepEqual(project.lines('seen'), ['live', 'undo live']);
});

test('--once-for compares the parameters if the file has a required secret', async (t) => {
  const project = projectWith(t, `recipe { env_file = '.env', params = { version = param.string {}, key = param.secret { env = 'KEY' } } }
    step('deploy', function() end)`);
  project.write('.env', 'KEY=very-private\n');
  const run = (code, version) => project.exits(code, 'run', 'r.lua', '--once-for', 'today', '-p', `version=${version}`);
  await run(0, 1);
  await run(0, 1);
  assert.match(await run(12, 2), /different parameters/);
});

test('a resume and an undo stop if an override of the file is gone', async (t) => {
  const project = projectWith(t, `${HEAD}
    step('act', { undo = function() sh 'echo "undo $STAGE" >>seen' end }, function() end) ${CHECK} ${WRITE}`, { STAGE: 'test' });
  await project.exits(1, 'run', 'r.lua');
  await project.exits(1, 'resume');
  delete project.env.STAGE;
  project.write('ready', '');
  assert.match(await project.exits(12, 'undo', '@last', '--yes'), /RB1233.*STAGE/);
  assert.match(await project.exits(12, 'resume'), /RB1233.*STAGE[^]*--may-change STAGE/);
  assert.ok(!project.exists('seen'));
  await project.exits(0, 'resume', '--may-change', 'STAGE');
  assert.deepEqual(project.lines('seen'), ['staging']);
});

test('a line that a shell reads differently is an error', async (t) => {
  const project = projectWith(t, `${HEAD} ${WRITE}`);
  for (const line of ['STAGE=~/stage', 'export STAGE=a OTHER=b', 'export STAGE=a;', 'PATH=bin:$PATH']) {
    project.write('.env', `${line}\n`);
    assert.match(await project.exits(2, 'run', 'r.lua'), /env_file \.env: line 1/);
  }
  for (const line of ["STAGE='~/stage'", 'STAGE=two words', 'export STAGE=a~b # comment']) {
    project.write('.env', `${line}\n`);
    await project.exits(0, 'run', 'r.lua');
  }
  assert.deepEqual(project.lines('seen'), ['~/stage', 'two words', 'a~b']);
});

test('the secrets of a called recipe are masked before the call', async (t) => {
  const project = projectWith(t, `${HEAD} step('print', function() sh { 'printenv ONE TWO; exit 1', reads = true } end) run_recipe 'child.lua'`);
  project.write('child.lua', "recipe { params = { two = param.secret { help = 'a key', env = 'TWO' } } } secret('one', { env = 'ONE' })");
  project.write('.env', 'ONE=first-private\nTWO=second-private\n');
  assert.match(await project.exits(1, 'run', 'r.lua'), /\[secret one[^]*\[secret TWO/);
  assert.equal(await project.sh('grep -rl private .runbook || :'), '');
});
