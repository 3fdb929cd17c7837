// The three demos from a checkout: their results, their isolation, the pause, and every way to end them.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { createServer } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { top } from '../../support/paths.mjs';
import { sampledTest } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Machine } from './machine.mjs';

const ENDING = /Demo passed[^]*runbook new hello\.lua\n$/;

test('the default demo fits into 100 lines, shows lines of the shipped recipe, and ends with runbook new', async (t) => {
  const machine = new Machine(t);
  const output = await machine.run(0, 'demo');
  // A long line counts as often as it wraps at 100 columns. examples/quickstart.sh prints three more lines.
  const rows = output.trimEnd().split('\n').reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / 100)), 0);
  assert.ok(rows + 3 <= 100, `${rows} lines:\n${output}`);
  assert.match(output, /\$ runbook run recipes\/crib\/04_delete_ocr3_jobs [^]*\njobs_deleted: 5\n/);
  assert.match(output, ENDING);

  const excerpts = [...output.matchAll(/^ {2}(recipes\/\S+)\n((?: +\d+ {2}.*\n)+)/gm)];
  for (const [, file, excerpt] of excerpts) {
    const source = fs.readFileSync(join(top, file), 'utf8').split('\n');
    for (const [, number, text] of excerpt.matchAll(/^ +(\d+) {2}(.*)$/gm)) assert.equal(text, source[number - 1]);
  }
  const [[, recipe, definition]] = excerpts;
  assert.ok(output.includes(`$ runbook run ${recipe.replace(/\.lua$/, '')} `), output);
  assert.match(definition, /chain:deploy/);
  assert.match(output, /running +deploy the forwarder contract\n(?:(?!.* ok ).*\n)*\$ kill -9 /);
  const [, step] = /step\('(.+?)', /.exec(definition);
  assert.ok(output.split('$ runbook resume')[1].includes(` ${step} `), `the resume shows the step "${step}":\n${output}`);
  machine.assertClean();
});

test("crib passes without touching the user's systems, and --keep keeps its runs", async (t) => {
  const machine = new Machine(t);
  let connections = 0;
  const production = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  await new Promise((listening) => production.listen(0, '127.0.0.1', listening));
  t.after(() => production.close());
  const url = `http://127.0.0.1:${production.address().port}`;
  fs.mkdirSync(machine.path('.runbook')); // a search for the store would find it above the scratch directory
  Object.assign(machine.env, {
    KEYSTONE_ACCOUNT_KEY: 'the key of the user', KEYSTONE_ETH_HTTP_URL: url, http_proxy: url, ALL_PROXY: url,
    RUNBOOK_STATE: machine.path('home/state'),
  });

  const output = await machine.run(0, 'demo', '--keep');
  assert.match(output, /Real:[^]*Mocked:[^]*\$ runbook run [^]*\$ kill -9 [^]*\$ runbook resume/);
  assert.match(output, /ok +transactions sent: 4\n +ok +contracts deployed: 2\n/);
  assert.match(output, /Demo passed/);
  assert.equal(connections, 0);
  assert.deepEqual(fs.readdirSync(machine.path('home')), []);
  assert.deepEqual(fs.readdirSync(machine.path('.runbook')), []);
  assert.deepEqual(machine.processes(), []);

  const [scratch] = machine.scratchDirectories();
  assert.ok(output.includes(join(scratch, 'project')));
  assert.ok(!output.includes(fs.readFileSync(join(scratch, 'helpers/deployer.key'), 'utf8').trim().slice(2)));
  const runs = JSON.parse(await machine.run(0, 'runs', '--state', join(scratch, 'project/.runbook'), '-o', 'json'));
  assert.deepEqual(runs.map((run) => `${run.recipe} ${run.state}`).sort(),
    ['01_deploy_contracts', '02_deploy_jobspecs', '04_delete_ocr3_jobs'].map((name) => `recipes/crib/${name}.lua ok`));
});

sampledTest('coophive passes', async (t) => {
  const machine = new Machine(t);
  machine.env.XDG_CACHE_HOME = process.env.XDG_CACHE_HOME || join(homedir(), '.cache'); // examples/setup.sh hardhat
  const output = await machine.run(0, 'demo', 'coophive');
  assert.match(output, /\$ kill -9 [^]*\$ runbook resume/);
  assert.match(output, ENDING);
  machine.assertClean();
});

sampledTest('bitte passes', async (t) => {
  const machine = new Machine(t);
  assert.match(await machine.run(0, 'demo', 'bitte'), ENDING);
  machine.assertClean();
});

sampledTest("at a terminal, the pause runs commands in the demo's environment", async (t) => {
  const machine = new Machine(t);
  Object.assign(machine.env, { TERM: 'xterm', AWS_SECRET_ACCESS_KEY: 'a secret of the user' });
  const session = machine.start('script', '-qefc', `exec '${machine.program}' demo`, '/dev/null');
  await session.shows('demo$ ');
  session.child.stdin.write('\n');
  await session.shows('demo$ ', 2);
  const [scratch] = machine.scratchDirectories();
  session.child.stdin.write('env >variables; stty -a >terminal; runbook status -o json >status.json; false\n');
  await session.shows('demo$ ', 3);
  assert.equal(JSON.parse(fs.readFileSync(join(scratch, 'project/status.json'))).state, 'interrupted');
  assert.match(fs.readFileSync(join(scratch, 'project/terminal'), 'utf8'), / echo /, 'typing is visible after the kill');
  const variables = fs.readFileSync(join(scratch, 'project/variables'), 'utf8').trim().split('\n');
  assert.deepEqual(variables.map((line) => line.split('=')[0]).filter((name) => !/^(_|(OLD)?PWD|SHLVL)$/.test(name)).sort(), [
    'DEMO_INTERACTIVE', 'DEMO_ROOT', 'DEMO_SCRATCH', 'DEVSPACE_NAMESPACE', 'HOME', 'KEYSTONE_ACCOUNT_KEY',
    'KEYSTONE_ETH_HTTP_URL', 'KEYSTONE_OCR_SEED', 'PATH', 'TERM', 'TMPDIR',
  ]);
  assert.ok(variables.includes(`HOME=${scratch}/home`));

  // A user who resumes the run at the prompt does not derail the demo.
  session.child.stdin.write('runbook resume\n');
  await session.shows('demo$ ', 4);
  session.child.stdin.write('\n');
  await session.shows('demo$ ', 5);
  session.child.stdin.write('\n');
  assert.equal((await session.ended).code, 0, session.output);
  assert.match(session.output, /Demo passed/);
  machine.assertClean();
});

sampledTest('at a terminal, Ctrl-C at the pause ends the demo', async (t) => {
  const machine = new Machine(t);
  machine.env.TERM = 'xterm';
  const session = machine.start('script', '-qefc', `exec '${machine.program}' demo`, '/dev/null');
  await session.shows('demo$ ');
  session.child.stdin.write('\x03');
  assert.equal((await session.ended).code, 130, session.output);
  machine.assertClean();
});

for (const [signal, expected] of [['SIGINT', 130], ['SIGTERM', 143], ['SIGHUP', 129], ['SIGKILL', 'SIGKILL']]) {
  sampledTest(`${signal} stops the services and removes the directory`, async (t) => {
    const machine = new Machine(t);
    const session = machine.start(machine.program, 'demo');
    await session.shows('$ runbook run ');
    assert.ok(machine.processes().length > 6);
    session.child.kill(signal);
    const result = await session.ended;
    assert.equal(result.code ?? result.signal, expected, session.output);
    assert.doesNotMatch(session.output, /Demo passed/);
    if (signal === 'SIGKILL') await waitUntil(() => machine.processes().length === 0, { describe: () => machine.processes().join(' ') });
    machine.assertClean();
  });
}

sampledTest('a closed pipe stops the services and removes the directory', async (t) => {
  const machine = new Machine(t);
  const session = machine.start('sh', '-c', '{ "$0" demo; echo "exit $?" >&2; } | grep -q "runbook run"', machine.program);
  await session.ended;
  assert.equal(session.output, 'exit 141\n');
  machine.assertClean();
});

sampledTest('the picture for the README can be generated', async (t) => {
  const machine = new Machine(t);
  const session = machine.start('node', join(top, 'examples/demo/picture.mjs'), machine.program, machine.path('demo.svg'));
  assert.equal((await session.ended).code, 0, session.output);
  assert.match(fs.readFileSync(machine.path('demo.svg'), 'utf8'), /^<svg [^]*kill\s-9[^]*runbook\sresume/);
});

test('runbook without arguments suggests the command that the demos end with, and it works', async (t) => {
  const machine = new Machine(t);
  assert.match(await machine.run(2), /To get started:\n {2}runbook new hello\.lua .*\n {2}runbook run hello\.lua\n/);
  await machine.run(0, 'new', 'hello.lua');
  await machine.run(0, 'run', 'hello.lua');
  assert.match(await machine.run(0), /start with: runbook new hello\.lua\n$/);
});

test('an unknown demo is a usage error that lists the demos', async (t) => {
  assert.match(await new Machine(t).run(2, 'demo', 'nomad'), /crib.*coophive.*bitte/);
});

test('the mock bytecode is compiled from tests/support/contracts', () => {
  for (const name of ['OCR3Capability.bin', 'KeystoneForwarder.bin']) {
    assert.equal(fs.readFileSync(join(top, `examples/demo/crib/Mock${name}`), 'utf8'),
      fs.readFileSync(join(top, 'tests/support/contracts/artifacts', name), 'utf8'));
  }
});
