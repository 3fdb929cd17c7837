// runbook new, and runbook test --filter on the result.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { describe, test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';

describe('runbook new', { concurrency: 3 }, () => {
  for (const [name, stem] of [
    ['deploy.lua', 'deploy'],
    ['recipes/db/backup', 'recipes/db/backup'],
    [`-my dir/it's "{ä}" $x`, `-my dir/it's "{ä}" $x`],
  ]) {
    test(`the suggested commands work for ${name}`, async (t) => {
      const project = new Project(t);
      project.install('runbook', `exec '${runbook}' "$@"`);
      const commands = (await project.exits(0, 'new', '--', name)).match(/^ {2}runbook .*/gm);
      assert.equal(commands.length, 4);
      for (const command of commands) await project.sh(command);
      assert.match(project.read('disk-report.txt'), /Filesystem/);
      assert.match(await project.exits(0, 'test', '--crash', '--cuts', '3', '--', `${stem}_test.lua`), /1 passed/);
      assert.doesNotMatch(await project.exits(0, 'list'), /_test|globals/);
      const [library] = JSON.parse(project.read('.luarc.json'))['workspace.library'];
      assert.ok(project.exists(`${library}/process.lua`));
    });
  }

  test('existing files are kept, and a rejected command creates nothing', async (t) => {
    const project = new Project(t);
    project.write('a.lua', 'mine');
    project.write('b_test.lua', 'mine');
    fs.symlinkSync('nowhere', project.path('c.lua'));
    for (const name of ['a', 'b.lua', 'c']) assert.match(await project.exits(2, 'new', name), /RB0124/);
    for (const name of ['', '.', '..', 'dir/', '.lua', 'x_test', 'x\ny']) await project.exits(2, 'new', name);
    assert.notEqual((await project.runbook('new', 'a.lua/x')).code, 0);
    assert.deepEqual(fs.readdirSync(project.root).sort(), ['a.lua', 'b_test.lua', 'c.lua']);
    assert.equal(project.read('a.lua') + project.read('b_test.lua'), 'minemine');

    const long = 'n'.repeat(250); // the name of its test is too long
    assert.notEqual((await project.runbook('new', long)).code, 0);
    assert.ok(!project.exists(`${long}.lua`));
  });

  test('editor settings go to the project root, and existing settings are kept', async (t) => {
    const project = new Project(t);
    await project.sh(`git init -q; mkdir ops; cd ops; '${runbook}' new one`);
    assert.equal(await project.sh('git status --short -uall'), '?? .luarc.json\n?? ops/one.lua\n?? ops/one_test.lua');
    assert.doesNotMatch(await project.exits(0, 'new', 'two'), /luarc/);
    project.write('.luarc.json', '{}');
    assert.match(await project.exits(0, 'new', 'three'), /\.luarc\.json was not changed.*\.runbook\/meta/);
    assert.equal(project.read('.luarc.json'), '{}');
  });

  test('a name that hides another recipe gets a note', async (t) => {
    const project = new Project(t);
    await project.exits(0, 'new', 'recipes/x');
    assert.match(await project.exits(0, 'new', 'x'), /x\.lua now refers to the new recipe.*recipes\/x\.lua/);
  });

  test('test --filter fails only if no test of any file matches', async (t) => {
    const project = new Project(t);
    await project.exits(0, 'new', 'one');
    project.write('other_test.lua', `require('test')('something else', function() end)`);
    assert.match(await project.exits(0, 'test', '--filter', 'else'), /1 passed/);
    assert.match(await project.exits(2, 'test', '--filter', 'Else'), /no test name contains "Else"/);
  });
});
