// A part of a command's output is never passed on as the whole, and files are streamed unchanged.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { declarations, Project, runbook, top } from '../support/project.mjs';
import { waitUntil } from '../support/wait.mjs';
import { assertCopied, HOLD, writeRecipe } from './streams.mjs';

function create(t, source) {
  const project = new Project(t);
  writeRecipe(project, source);
  project.write('bin/ssh', fs.readFileSync(join(top, 'tests/modules/ssh/stand_in/ssh')), 0o755);
  project.write('bin/recorded', project.path('none'));
  project.write('bin/hosts/db/.bashrc', 'echo Welcome');
  return project;
}

const inStep = (body) => `step('s', function()\n${body}\nend)`;
const run = (project, code = 0) => project.exits(code, 'run', 'r.lua');
const mode = (project, name) => fs.statSync(project.path(name)).mode & 0o777;

test('every primitive with stdin and stdout has the file options and the flags', () => {
  const names = (list) => (list ?? []).map(({ name }) => name);
  const commands = declarations().filter((one) => names(one.options).includes('stdin'));
  assert.ok(commands.length >= 15);
  for (const command of commands) {
    for (const name of ['stdin_file', 'stdout_file', 'truncated', 'replaced']) {
      assert.ok(JSON.stringify(command).includes(`"name":"${name}"`), `${command.primitive} lacks ${name}`);
    }
  }
});

test('a read returns more than 1 MiB', async (t) => {
  const project = create(t, inStep(`
    fs.write('local', process.run { 'kubectl', reads = true }.stdout)
    fs.write('remote', ssh.run { 'kubectl', host = 'db', reads = true }.stdout)
    fs.write('tool', kubectl.run { 'kustomize', context = 'test', namespace = 'shop', reads = true }.stdout)`));
  project.install('kubectl', 'seq -f %0999g 1100');
  assert.doesNotMatch(await run(project), /warning/);
  for (const name of ['local', 'remote', 'tool']) assert.equal(project.lines(name).length, 1100);
});

const LONG = 'printf %01100000d 7';
const BINARY = String.raw`printf 'PGDMP \377\376 and the rest of a dump'`;
const PRODUCERS = {
  process: `process.run { 'kubectl' }`,
  ssh: `ssh.run { 'kubectl', host = 'db' }`,
  kubectl: `kubectl.run { 'export', context = 'test', namespace = 'shop' }`,
};

for (const [name, call] of Object.entries(PRODUCERS)) {
  for (const [flag, script] of Object.entries({ truncated: LONG, replaced: BINARY })) {
    test(`${flag} output of ${name} is not passed on, and a resume does not repeat the command`, async (t) => {
      const project = create(t, inStep(`fs.write('out', 'head' .. ${call}.text .. 'tail')`));
      project.install('kubectl', `echo ran >>${project.path('ledger')}; ${script}`);
      assert.match(await run(project, 1), /RB0617[^]*stdout_file/);
      assert.match(await project.exits(1, 'resume'), /RB0617/);
      assert.deepEqual([project.exists('out'), project.lines('ledger')], [false, ['ran']]);
    });
  }
}

test('binary output of aws.call is not passed on', async (t) => {
  const project = create(t, inStep(`fs.write('out', require('aws').call { 's3', 'cp', 's3://b/dump', '-', reads = true }.text)`));
  project.install('aws', BINARY);
  assert.match(await run(project, 1), /RB0617[^]*stdout_file/);
  assert.ok(!project.exists('out'));
});

test('sops.encrypt does not write a truncated file', async (t) => {
  const project = create(t, inStep(`require('sops').encrypt('out', 'data', { age = 'age1x' })`));
  project.install('sops', 'yes | head -c 67108865');
  assert.match(await run(project, 1), /RB0804/);
  assert.ok(!project.exists('out'));
});

test('a Hardhat task streams its stdout, and a prompt in it is still an error', async (t) => {
  const project = create(t, inStep(`local hardhat = require 'hardhat'
    hardhat.task { 'flatten', stdout_file = 'task' }
    hardhat.run { 'export.js', stdout_file = 'script' }
    assert(select(2, pcall(hardhat.task, { 'flatten', stdout_file = 'out', json = true })).code == 'RB0306')
    hardhat.task { 'ask', stdout_file = 'out' }`));
  project.write('node_modules/.bin/hardhat', String.raw`#!/bin/sh
    case $1 in compile) echo Compiled ;; ask) printf '\033[?25lContinue?' ;; *) cat in ;; esac`, 0o755);
  assert.match(await run(project, 1), /prompted for input and did nothing: Continue\?/);
  for (const name of ['task', 'script']) assertCopied(project, name);
  assert.ok(!project.exists('out'));
  assert.equal(await project.sh('grep -rl CONTENT .runbook || :'), '');
});

test('replaced output cannot be read after a finished step has returned its result', async (t) => {
  const project = create(t, `local dump = step('dump', function() return process.sh [[${BINARY}]] end)
    ${inStep(`process.run { 'tee', 'out', stdin = dump.stdout }`)}`);
  assert.match(await run(project, 1), /RB0617/);
  assert.match(await project.exits(1, 'resume'), /RB0617/);
  assert.ok(!project.exists('out'));
});

const LATIN_1 = String.raw`printf 'caf\351 = 1\n'`;
for (const [name, read, problem] of [
  ['Latin-1 stdout that is edited', `process.sh [[${LATIN_1}]].stdout:gsub('1', '2')`, /stdout that is not UTF-8/],
  ['Latin-1 lines', `process.sh { [[${LATIN_1}]], decode = 'lines' }.value[1]`, /stdout that is not UTF-8/],
  ['Latin-1 stderr', `process.sh [[${LATIN_1} >&2]].stderr`, /stderr that is not UTF-8/],
  ['truncated stderr', `tostring(process.sh [[${LONG} >&2; echo ERROR >&2]].stderr:find 'ERROR')`, /stderr that was truncated/],
  ['stderr that is truncated like stdout', `process.sh [[${LONG}; ${LONG} >&2]].stderr`, /stderr that was truncated/],
  ['truncated stderr of ssh', `ssh.sh { [[${LONG} >&2]], host = 'db' }.stderr`, /stderr that was truncated/],
  ['truncated stdout through json.encode', `require('json').encode(process.sh [[${LONG}]])`, /stdout that was truncated/],
  ['Latin-1 stderr through yaml.encode', `require('yaml').encode { list = { process.sh [[${LATIN_1} >&2]] } }`, /stderr that is not UTF-8/],
  ['truncated stdout in a template', `require('template').render { text = '{{stdout}}', values = process.sh [[${LONG}]] }`, /stdout that was truncated/],
  ['Latin-1 stdout after a test of the other flag', `(function(r) return r.truncated or r.text:upper() end)(process.sh [[${LATIN_1}]])`, /not UTF-8/],
]) {
  test(`reading ${name} fails`, async (t) => {
    const project = create(t, inStep(`fs.write('out', (${read}))`));
    assert.match(await run(project, 1), new RegExp(`RB0617[^]*${problem.source}`));
    assert.ok(!project.exists('out'));
  });
}

test('the complete stream of a result can be read, and a tested flag survives a resume', async (t) => {
  const project = create(t, `local results = step('run', function()
      local long, latin = process.sh [[${LONG} >&2]], process.sh [[${LATIN_1}]]
      assert(long.truncated and #long.stderr == 2 ^ 20 and latin.replaced)
      assert(process.sh [[${LONG}; echo why >&2]].stderr .. process.sh [[${LATIN_1}; echo why >&2]].stderr == 'why\\nwhy\\n')
      return { latin = latin }
    end)
    ${inStep(`fs.write('out', results.latin.text .. fs.read 'online')`)}`);
  assert.doesNotMatch(await run(project, 1), /RB0617|warning/);
  project.write('online', '');
  assert.doesNotMatch(await project.exits(0, 'resume'), /warning/);
  assert.equal(project.read('out'), 'caf\ufffd = 1');
});

test('only an untested read of truncated stdout fails', async (t) => {
  const project = create(t, inStep(`process.sh [[${LONG}]]
    fs.write('a', process.sh [[echo whole; ${BINARY} >&2; ${LONG} >&2]].stdout)
    local tested = process.sh [[${LONG}]]
    if tested.truncated then fs.write('b', tested.stdout) end
    local fields = {}
    for name in pairs(tested) do fields[name] = true end
    assert(fields.stdout and fields.truncated and #require('json').encode(tested) > 2 ^ 20)
    fs.write('c', process.sh [[echo 42; ${LONG}]].stdout:match '^%d+')`));
  assert.match(await run(project, 1), /RB0617[^]*r\.lua:10/);
  assert.deepEqual([project.read('a'), project.read('b').length, project.exists('c')], ['whole\n', 1 << 20, false]);
});

test('binary files pass through every kind of command, and reach neither log nor journal', async (t) => {
  const calls = [
    `process.run { 'cat'`,
    `process.sh { 'exec > >(sleep 0.1; cat); cat', reads = true`,
    `ssh.run { 'cat', host = 'db'`,
    `ssh.sh { script = '[ $A = b ]; cat', host = 'db', env = { A = 'b' }, reads = true`,
    `kubectl.exec { 'cat', object = 'pod/db', context = 'test', namespace = 'shop'`,
    ...['kubectl', 'helm'].map((name) => `require('${name}').run { 'cat', context = 'test', namespace = 'shop'`),
    ...['git', 'nix', 'minikube'].map((name) => `require('${name}').run { 'cat'`),
    `docker.command { 'cat'`,
    `require('aws').call { 's3', 'cp'`,
  ];
  const lines = calls.map((call, index) => `assert(${call}, stdin_file = 'in', stdout_file = 'out${index}' }.stdout_state == 'redirected', '${index}')`);
  const project = create(t, inStep(lines.join('\n')));
  for (const name of ['kubectl', 'helm', 'git', 'nix', 'minikube', 'docker', 'aws']) project.install(name, 'cat');
  project.install('kubectl', `cat; case " $* " in *' exec '*) echo command terminated with exit code 0 >&2 ;; esac`);
  await run(project);
  for (const index of calls.keys()) assertCopied(project, `out${index}`);
  assert.equal(mode(project, 'out0'), 0o600);
  assert.equal(await project.sh('grep -rl CONTENT .runbook || :'), '');
});

test('modes, symbolic links and devices are kept, and a file can be its own input', async (t) => {
  const project = create(t, inStep(`process.run { 'sort', stdin_file = 'link', stdout_file = 'link' }
    process.run { 'echo', stdout_file = 'device' }`));
  await project.sh(String.raw`printf 'b\na\n' >file; chmod 640 file; ln -s file link; ln -s /dev/null device`);
  await run(project);
  assert.deepEqual([project.read('file'), mode(project, 'file')], ['a\nb\n', 0o640]);
  await project.sh('test -L link; test -c device');
});

test('a command that does not succeed keeps the earlier file', async (t) => {
  const project = create(t, inStep(`
    local script = 'echo part; echo why >&2; exit 3'
    assert(not pcall(process.sh, { script, stdout_file = 'out' }))
    local checks = false
    assert(select(2, pcall(process.sh, { script, stdout_file = 'out', check = checks })).code == 'RB0306')
    assert(select(2, pcall(ssh.sh, script, { host = 'db', stdout_file = 'out', check = checks })).code == 'RB0306')
    for _, reads in ipairs { true, false } do
      assert(select(2, pcall(ssh.sh, script, { host = 'db', stdout_file = 'out', reads = reads })).detail.exit == 3)
    end
    local _, lost = pcall(kubectl.exec, { 'dump', object = 'pod/db', context = 'test', namespace = 'shop', stdout_file = 'out', reads = true })
    assert(lost.code == 'RB0618')
    process.sh { 'trap "exit 0" INT; echo part; sleep 600', stdout_file = 'out', reads = true, timeout = '300ms' }`));
  project.install('kubectl', `echo part; echo 'E0102 15:04:05.000000 7 v2.go:150] "Unhandled Error" err="unexpected EOF"' >&2`);
  project.write('out', 'earlier');
  assert.match(await run(project, 1), /RB0613/);
  assert.equal(project.read('out'), 'earlier');
});

test('a failed ssh command is reported at the line of its call', async (t) => {
  const project = create(t, inStep(`ssh.run { 'false', host = 'db', reads = true, stdout_file = 'out' }`));
  assert.match(await run(project, 1), /at +r\.lua:3 /);
});

test('unusable files and options are rejected before the command starts', async (t) => {
  const cases = [
    ['RB0618', `stdin_file = 'missing'`], ['RB0618', `stdin_file = 'bin'`], ['RB0618', `stdin_file = 'pipe'`],
    ['RB0618', `stdout_file = 'missing/out'`], ['RB0618', `stdout_file = 'bin'`], ['RB0618', `stdout_file = 'pipe'`],
    ['RB0306', `stdout_file = 'out', keep = 'k'`], ['RB0306', `stdout_file = 'out', decode = 'json'`],
    ['RB0306', `stdin_file = 'in', stdin = 'x'`],
  ];
  const lines = cases.map(([code, options]) => `assert(select(2, pcall(process.sh, { 'touch ran', ${options} })).code == '${code}')`);
  const project = create(t, inStep(lines.join('\n')));
  await project.sh('mkfifo pipe');
  await run(project);
  assert.ok(!project.exists('ran'));
});

test('stdout_file needs write permission, and stdin_file does not', async (t) => {
  const project = create(t, `recipe { allow = { run = { 'cat', 'kubectl' } } }
    ${inStep(`process.run { 'cat', stdin_file = 'r.lua' } kubectl.run { 'get', reads = true, stdout_file = 'out' }`)}`);
  project.install('kubectl', ':');
  assert.match((await project.runbook('run', 'r.lua')).output, /kubectl.run needs write access/);
});

test('a failed write leaves a once command unknown, and ssh fetches its output on resume', async (t) => {
  assert.match(await run(create(t, inStep(`process.run { 'echo', stdout_file = '/dev/full' }`)), 11), /No space left/);
  const project = create(t, inStep(`ssh.run { 'dump', host = 'db', stdout_file = 'out' }`));
  project.install('dump', `cd ${project.root}; echo ran >>ledger; cat in`);
  await project.sh('ln -s /dev/full out');
  assert.match(await run(project, 11), /No space left/);
  await project.sh('rm out');
  await project.exits(0, 'resume');
  assertCopied(project, 'out');
  assert.deepEqual(project.lines('ledger'), ['ran']);
});

test('a call that is marked as done does not continue without its file', async (t) => {
  const project = create(t, inStep(`process.sh { 'kill -9 $$', stdout_file = 'out' }`));
  await run(project, 11);
  await project.exits(0, 'mark', '@last', 's', 'call-done', '--reason', 'seen');
  assert.match(await project.exits(1, 'resume'), /RB0618.*never reached/);
  project.write('out', 'by hand');
  assert.match(await project.exits(0, 'resume'), /continues with the existing file/);
});

test('a killed session leaves no part of the output', async (t) => {
  const project = create(t, inStep(`process.sh { 'trap "cat in" EXIT; cat in; ${HOLD}', reads = true, stdout_file = 'out' }`));
  const session = project.start(runbook, 'run', 'r.lua');
  await waitUntil(() => project.exists('held'), { process: session });
  session.child.kill('SIGKILL');
  await session.ended;
  assert.ok(!project.exists('out'));
  project.write('released', '');
  await project.exits(0, 'resume');
  await project.sh('cat in in | cmp - out');
  assert.equal(await project.sh('grep -rl CONTENT .runbook || :'), '');
});

const DELETIONS = [`process.sh ': >rows'`, `process.sh { ': >rows', idempotent = true }`, `fs.write('rows', '')`, `fs.remove 'rows'`];
for (const deletion of DELETIONS) {
  test(`a resume asks before it overwrites an export after ${deletion}`, async (t) => {
    const project = create(t, inStep(`process.sh { 'cat rows || :', reads = true, stdout_file = 'out' }
      ${deletion} fs.read 'online'`));
    project.write('rows', 'all rows');
    await run(project, 1);
    project.write('online', '');
    assert.match(await project.exits(11, 'resume'), /overwrite/);
    await project.exits(0, 'resume', '--reuse', 's');
    assert.equal(project.read('out'), 'all rows');
  });
}

test('a resume repeats an export that was only copied', async (t) => {
  const project = create(t, inStep(`process.run { 'cat', 'in', reads = true, stdout_file = 'out' }
    fs.copy('out', 'copy') fs.read 'online'`));
  await run(project, 1);
  project.write('online', '');
  await project.exits(0, 'resume');
  assertCopied(project, 'copy');
});

for (const call of [`process.run { 'cat'`, `ssh.run { 'cat', host = 'db'`]) {
  test(`the empty stdout of ${call} … } cannot replace its stdout_file`, async (t) => {
    const project = create(t, inStep(`fs.write('out', ${call}, stdin_file = 'in', stdout_file = 'out' }.stdout)`));
    assert.match(await run(project, 1), /RB0617[^]*stdout_file received the output/);
    assertCopied(project, 'out');
  });
}

test('the value of a command with bytes = true is complete', async (t) => {
  const project = create(t, inStep(`fs.write('out', process.run { 'cat', 'in', bytes = true }.value, { bytes = true })`));
  assert.doesNotMatch(await run(project), /warning/);
  assertCopied(project, 'out');
});

test('a plan skips a streamed read, and later calls find its file', async (t) => {
  const project = create(t, inStep(`process.run { 'touch', 'ran', reads = true, stdout_file = 'out' }
    ssh.run { 'dump', host = 'db', reads = true, stdout_file = 'remote' }
    fs.copy('out', 'copy')
    process.run { 'load', stdin_file = 'remote' }`));
  const plan = await project.exits(0, 'plan', 'r.lua');
  assert.match(plan, /touch ran > out[^]*on db: dump > remote[^]*copy: new file[^]*load < remote/);
  assert.deepEqual(['ran', 'out', 'remote'].filter((name) => project.exists(name)), []);
});

test('the stdout of a mock goes into the file, also in crash tests', async (t) => {
  const project = create(t, `step('dump', function() ssh.run { 'dump', host = 'db', reads = true, stdout_file = 'out' } end)
    ${inStep(`local path = fs.temp() .. '/out'
      assert(process.run { 'dump', reads = true, stdout_file = path }.stdout_state == 'redirected')
      assert(fs.read(path) .. fs.read 'out' == 'ab')`)}`);
  project.write('r_test.lua', `local test = require 'test'
    test('streams', function()
      test.equal(test.run('r.lua', { calls = { ['process.run'] = { stdout = 'a' }, ['ssh.run'] = { stdout = 'b' } } }).status, 'ok')
    end)`);
  await project.exits(0, 'test', '--crash', 'r_test.lua');
});

for (const [tool, args] of [['helm', `'get', 'values', 'shop'`], ['kubectl', `'get', 'secret/db', '-o', 'json'`]]) {
  test(`values that ${tool} prints appear in no log or plan`, async (t) => {
    const project = create(t, `local values = step('read', function()
        local result = require('${tool}').run { ${args}, context = 'test', namespace = 'shop', reads = true, decode = 'json' }
        fs.write('encoded', require('yaml').encode(result.value))
        return result.stdout
      end)
      ${inStep(`fs.write('out', values) fs.copy('out', 'copy')`)}`);
    project.install(tool, `echo '{"licence":"AB-1234"}'`);
    for (const name of ['encoded', 'out', 'copy']) project.write(name, 'earlier');
    for (const format of ['markdown', 'json']) assert.doesNotMatch(await project.exits(0, 'plan', 'r.lua', '-o', format), /AB-1234/);
    await run(project);
    assert.match(project.read('copy'), /AB-1234/);
    assert.doesNotMatch(await project.exits(0, 'logs'), /AB-1234/);
  });
}
