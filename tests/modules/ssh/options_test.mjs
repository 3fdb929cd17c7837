// The options that all commands share, and a failed remote command. Hosts are directories: see stand_in/ssh.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { declarations, Project, top } from '../../support/project.mjs';

const HOME = 'bin/hosts/web1';

function create(t, body, later = '') {
  const project = new Project(t);
  project.write('bin/ssh', readFileSync(join(top, 'tests/modules/ssh/stand_in/ssh')), 0o755);
  project.write('bin/recorded', project.path('none'));
  project.write('r.lua', `local fs, process, web = require 'fs', require 'process', require('ssh').host 'web1'
    step('work', function() ${body} end)
    ${later}`);
  return project;
}

test('every function that runs a command has quiet', () => {
  const has = (primitive, name) => primitive.options.some((option) => option.name === name);
  const commands = declarations().filter((one) => has(one, 'stdout_file') || (has(one, 'reads') && has(one, 'check')));
  assert.ok(commands.length >= 20);
  assert.deepEqual(commands.filter((one) => !has(one, 'quiet')).map((one) => one.primitive), []);
});

test('quiet and expect work alike in all modules, and check knows them', async (t) => {
  const options = `quiet = true, expect = { 0, 3 }, decode = 'lines'`;
  const calls = ['process.run {', 'web:run {', 'web:run { reads = true,', `require('docker').command {`, `require('nix').run {`,
    `require('kubectl').run { context = 'test', namespace = 'shop',`];
  const project = create(t, calls.map((call) => `assert(${call} 'docker', ${options} }.value[1] == fs.read 'word')`).join('\n'));
  project.write('word', 'confidential');
  for (const tool of ['docker', 'nix', 'kubectl']) project.install(tool, 'echo confidential; exit 3');
  await project.exits(0, 'check', 'r.lua');
  await project.exits(0, 'run', 'r.lua');
  assert.doesNotMatch(await project.exits(0, 'logs', '@last'), /confidential/);
});

test('expect must list 0, and another status is still an error', async (t) => {
  const project = create(t, `
    assert(select(2, pcall(process.run, { 'true', expect = { 1 } })).code == 'RB0306')
    web:sh('exit 2', { expect = { 0, 1 } })`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /exited with status 2/);
});

test('cwd is a directory on the host, and a missing one starts nothing', async (t) => {
  const project = create(t, `
    web:run { 'mkdir', "it's here" }
    web:run { 'touch', 'a', cwd = "it's here" }
    web:sh('cat >b', { cwd = "~/it's here", stdin = 'input', env = { A = 1 } })
    web:sh('touch c', { cwd = 'missing', check = false })`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /did not begin: cannot enter the directory missing/);
  assert.equal(await project.sh(`cd ${HOME}; ls; cat */a */b`), "it's here\ninput");
});

for (const [answer, payments] of [['resume', 2], ['call-done', 1]]) {
  test(`run --continue does not repeat a failed command, and ${answer} finishes the run`, async (t) => {
    const project = create(t, `web:run { 'sh', '-c', 'echo paid >>ledger; test -e fixed' }`);
    await project.exits(1, 'run', 'r.lua');
    project.write(`${HOME}/fixed`, '');
    assert.match((await project.runbook('run', 'r.lua', '--continue')).output, /RB1234/);
    assert.equal(project.lines(`${HOME}/ledger`).length, 1);
    if (answer === 'call-done') await project.exits(0, 'mark', '@last', 'work', 'call-done', '--reason', 'paid');
    await project.exits(0, 'resume');
    assert.equal(project.lines(`${HOME}/ledger`).length, payments);
  });
}
