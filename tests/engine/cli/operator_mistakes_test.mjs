// Common operator mistakes: each is reported, and the command in the hint resolves it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';

/** Runs a shell command in `directory`, checks its exit code, and returns its output. */
async function exits(project, code, command, directory = '.') {
  project.install('runbook', `exec '${runbook}' "$@"`);
  const ran = await project.start('sh', '-c', `cd "$0" && ${command}`, directory).ended;
  assert.equal(ran.code, code, `${command}\n${ran.output}`);
  return ran.output;
}

/** Returns the command that the first group of `pattern` finds in a hint. */
function hinted(output, pattern) {
  assert.match(output, pattern);
  return output.match(pattern)[1];
}

const TOUCH = "function() require('fs').write('ran', '') end";

test('an empty step name is rejected before anything runs', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `step('a', ${TOUCH})`);
  for (const command of [
    'run r.lua --until', 'run r.lua --approve', 'resume --until', 'resume --rerun', 'resume --same', 'resume --new', 'resume --removed',
    'undo @last --except', 'undo @last --rerun', 'rewind @last --to',
  ]) {
    assert.match(await exits(project, 2, `runbook ${command} ''`), /needs the name of a step/);
  }
  await exits(project, 2, 'runbook run r.lua --until=');
  assert.ok(!project.exists('ran'));
});

test('a step path with spaces around the slash gets a usable suggestion', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `group('web', function() step('stop', ${TOUCH}) end)`);
  for (const typed of ['web / stop', 'web / stopp']) {
    assert.match(await exits(project, 2, `runbook run r.lua --until '${typed}'`), /did you mean web\/stop\?/);
  }
});

test('a recipe without recipe{} runs, and names the parameters that it ignores', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `step('a', ${TOUCH})`);
  assert.doesNotMatch(await exits(project, 0, 'runbook run r.lua && rm ran'), /ignoring/);
  const output = await exits(project, 0, 'runbook run r.lua -p token=hunter2 -p hunter3 -P prod.yaml');
  assert.match(output, /ignoring -p token, -p, -P \S*prod\.yaml: r\.lua has no recipe\{\}/);
  assert.doesNotMatch(output, /hunter/);
  assert.ok(project.exists('ran'));
});

test('only a missing parameter gets the hint to give it', async (t) => {
  const project = new Project(t);
  project.write('r.lua', 'recipe { params = { count = param.integer {} } }');
  assert.match(await exits(project, 2, 'runbook run r.lua'), /pass them with -p/);
  assert.match(await exits(project, 2, 'runbook run r.lua -p count=many'), /correct the name or value/);
});

/** Creates the repository up/, and a recipe that has cloned it into "my app's". */
async function clonedProject(t) {
  const project = new Project(t);
  project.write('.gitconfig', '[user]\nname = Ada\nemail = ada@example.com\n');
  project.write('r.lua', `step('get', function() require('git').clone('up', "my app's", { ref = 'main' }) end)`);
  await project.sh('git init -b main up && git -C up commit --allow-empty -m First');
  await exits(project, 0, 'runbook run r.lua');
  return project;
}

const IN_CLONE = `git -C "my app's"`;
const ADD_UPSTREAM = 'echo theirs >up/new && git -C up add new && git -C up commit -m Second';

/** Runs the recipe, which must fail, and then its hint, after which it must resume. */
async function followGitHint(project) {
  const output = await exits(project, 1, 'runbook run r.lua');
  await project.sh(hinted(output, /: ((?:git -C|rm) .*); then runbook resume/));
  await exits(project, 0, 'runbook resume');
}

test('git.clone: the hint sets aside an untracked file that the update would overwrite', async (t) => {
  const project = await clonedProject(t);
  await project.sh(`echo ours >"my app's/new" && ${ADD_UPSTREAM}`);
  await followGitHint(project);
  assert.equal(project.read("my app's/new"), 'theirs\n');
  assert.equal(await project.sh(`${IN_CLONE} show 'stash^3:new'`), 'ours');
});

test('git.clone: the hint removes a stale lock whose path contains an apostrophe', async (t) => {
  const project = await clonedProject(t);
  await project.sh(`touch "my app's/.git/index.lock" && ${ADD_UPSTREAM}`);
  await followGitHint(project);
});

test('git.commit: the hint removes the stale lock of HEAD or of the branch', async (t) => {
  const project = await clonedProject(t);
  project.write('r.lua', `step('commit', function() require('git').commit('Change', { folder = "my app's" }) end)`);
  for (const ref of ['HEAD', 'refs/heads/main']) {
    await project.sh(`echo ${ref} >"my app's/file" && ${IN_CLONE} add file && touch "my app's/.git/${ref}.lock"`);
    await followGitHint(project);
    assert.equal(await project.sh(`${IN_CLONE} show HEAD:file`), ref);
  }
});

test('git.clone: the hint saves local commits under an unused branch name', async (t) => {
  const project = await clonedProject(t);
  await project.sh(`${IN_CLONE} branch main-local && ${IN_CLONE} branch saved`);
  for (const [checkout, branch] of [['main', 'main-local-2'], ['--detach', 'saved-2']]) {
    await project.sh(`${IN_CLONE} checkout ${checkout} && ${IN_CLONE} commit --allow-empty -m ${branch}`);
    await followGitHint(project);
    assert.equal(await project.sh(`${IN_CLONE} log -1 --format=%s ${branch}`), branch);
  }
});

test('git.clone: an equivalent origin is accepted, and the hint corrects any other', async (t) => {
  const project = await clonedProject(t);
  const up = project.path('up');
  for (const origin of [`${up}/`, `file://${up}/.git/`]) {
    await project.sh(`${IN_CLONE} remote set-url origin '${origin}'`);
    await exits(project, 0, 'runbook run r.lua');
  }
  for (const change of [`set-url origin '${up}.git'`, 'remove origin']) {
    await project.sh(`${IN_CLONE} remote ${change}`);
    await followGitHint(project);
  }
});

test('a nil among the arguments of a command is rejected, wherever it is', async (t) => {
  for (const [list, position] of [["nil, 'ran'", 2], ["'ran', nil, 'b'", 3], ["'ran', 'b', nil, 'c'", 4]]) {
    const project = new Project(t);
    project.write('r.lua', `step('a', function() require('process').run { 'touch', ${list} } end)`);
    assert.match(await exits(project, 1, 'runbook run r.lua'), new RegExp(`argument ${position} is nil`));
    assert.ok(!project.exists('ran'));
  }
  const project = new Project(t);
  project.write('r.lua', "step('a', function() require('process').run { 'touch', 'ran', nil } end)");
  await exits(project, 0, 'runbook run r.lua');
  assert.ok(project.exists('ran'));
});

test('param.picker selects shared parameters, and rejects an unknown name', async (t) => {
  const project = new Project(t);
  const recipe = (name) => `local pick = param.picker { a = param.integer { default = 1 }, b = param.string {} }
    local p = recipe { params = pick({ '${name}' }, { c = param.integer { default = 2 } }) }
    output { sum = p.a + p.c }`;
  project.write('r.lua', recipe('a'));
  assert.match(await exits(project, 0, 'runbook check r.lua && runbook run r.lua'), /sum: 3/);
  project.write('r.lua', recipe('z'));
  assert.match(await exits(project, 3, 'runbook run r.lua'), /r\.lua:2.*there is no shared parameter named z/s);
  project.write('r.lua', "recipe { params = param.picker({})({ user = param.string {} }) }");
  assert.match(await exits(project, 3, 'runbook run r.lua'), /pass a list of shared names, then a table/);
  project.write('r.lua', recipe('a').replace('p.c', 'p.cc'));
  assert.match(await exits(project, 3, 'runbook check r.lua'), /no parameter "cc"/);
});

test('a variable with a secret name may hold the path of a file, but a secret may not hold an absolute path', async (t) => {
  const project = new Project(t);
  project.write('client.pem', 'content');
  project.env.NOMAD_CLIENT_KEY = project.path('client.pem');
  const reading = (path) => project.write('r.lua', `local path = ${path}
    step('read', function() assert(require('fs').read(path) == 'content') end)`);
  reading("env 'NOMAD_CLIENT_KEY'");
  await exits(project, 0, 'runbook run r.lua');
  assert.match(await exits(project, 3, 'NOMAD_CLIENT_KEY=hunter22 runbook run r.lua'), /RB1217/);
  reading("secret('key', { env = 'NOMAD_CLIENT_KEY' })");
  assert.match(await exits(project, 1, 'runbook run r.lua --fresh'), /"path" is an absolute path, but comes from the secret key/);
});

test('a misspelled option of fail is an error, and a field of a caught error is not', async (t) => {
  const project = new Project(t);
  project.write('r.lua', "fail { 'rolled back', finall = true } -- runbook: ignore");
  assert.match(await exits(project, 3, 'runbook run r.lua'), /RB0307[^]*fail has no option "finall".*final/);
  project.write('r.lua', "step('a', function() fail(select(2, pcall(require('fs').read, 'missing'))) end)");
  assert.doesNotMatch(await exits(project, 1, 'runbook run r.lua --fresh'), /no option/);
});

test('a rewind that overwrites a backup says so, and is not confirmed in advance', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `local process = require 'process'
    step('save', function() process.run { 'date', reads = true, stdout_file = 'backup' } end)
    step('change', function() process.run { 'false' } end)`);
  await exits(project, 1, 'runbook run r.lua');
  await exits(project, 1, 'runbook resume');
  assert.match(await exits(project, 0, 'runbook status'), /overwrites backup.*\n.*--from save/);
  assert.match(await exits(project, 0, 'runbook rewind @last --to save --yes'), /copy any backup first: backup/);
});

test('check finds a sleep without a name', async (t) => {
  const project = new Project(t);
  project.write('r.lua', "sleep '5s'");
  assert.match(await exits(project, 3, 'runbook check r.lua'), /sleep takes a name and a duration/);
});

for (const [mark, result] of [['done', '"v2"'], ['call-done', '{"text":"v2"}']]) {
  test(`after mark ${mark} without a result, the first suggestion supplies it`, async (t) => {
    const project = new Project(t);
    project.write('r.lua', `local version = step('ship', function() return require('process').sh('kill -9 $$').text end)
      output { version = version:upper() }`);
    await exits(project, 11, 'runbook run r.lua');
    await exits(project, 0, `runbook mark @last ship ${mark} --reason seen`);
    const command = hinted(await exits(project, 1, 'runbook resume'), /Next:.*\n.*\n +(runbook mark .*)/);
    await exits(project, 0, command.replace('JSON', `'${result}'`));
    assert.match(await exits(project, 0, 'runbook resume'), /V2/);
  });
}

test('a run that has stopped its own target can continue to the step that starts it', async (t) => {
  const project = new Project(t);
  project.write('server', 'one');
  project.write('r.lua', `local process = require 'process'
    target('main server', function() return require('fs').read 'server' end)
    step('stop', function() process.sh 'mv server stopped' end)
    step('start', function() process.sh 'test -e fixed; mv stopped server' end)`);
  await exits(project, 1, 'runbook run r.lua');
  await exits(project, 1, "runbook resume --may-change 'main server'"); // for that session only
  project.write('fixed', '');
  const command = hinted(await exits(project, 1, 'runbook resume'), /removed this target:\s+(.*)/);
  assert.match(await exits(project, 0, command), /without checking the target "main server"/);
  assert.ok(project.exists('server'));
});
