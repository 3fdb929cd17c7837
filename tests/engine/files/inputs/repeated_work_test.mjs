// A correction reaches a command with `creates`, the steps after a withdrawn skip, and the readers of an open database.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { checkout, corrected } from './checkout.mjs';
import { InputProject, keeping } from './project.mjs';

for (const [kind, option] of [['a non-idempotent', ''], ['an idempotent', 'idempotent = true']]) {
  describe(`${kind} command with creates`, { concurrency: 2 }, () => {
    const command = `process.sh { 'cp conf out; echo made >>made.log', creates = 'out', ${option} }`;
    const MAKE = `step('make', function() ${command} end)`;

    test('is repeated by the answer that applies a change', async (t) => {
      const project = await corrected(t, MAKE);
      const report = await project.exits(11, 'resume');
      assert.doesNotMatch((await project.runbook('resume', '--from', 'make', '--dry-run')).output, /out exists$/m);
      const output = await project.applyChange(report);
      assert.equal(project.read('out'), 'new');
      assert.equal(/may overwrite out\. Copy it first/.test(output), option === '');
    });

    test('is repeated by --rerun after an edit of the command', async (t) => {
      const project = await corrected(t, MAKE, "sed -i 's/cp conf out/printf edited >out/' r.lua");
      await project.exits(0, 'resume', '--rerun', 'make');
      assert.equal(project.read('out'), 'edited');
    });

    test('stays skipped if the path existed before the run', async (t) => {
      const project = await corrected(t, MAKE, ':', { conf: 'old', out: 'mine' });
      await project.exits(0, 'resume', '--from', 'make', '--yes');
      assert.equal(project.read('out'), 'mine');
    });

    test('is not repeated by a plain resume of its step', async (t) => {
      const project = await corrected(t, `step('make', function() ${command} verify() end)`, ':');
      await project.exits(0, 'resume');
      assert.equal(project.lines('made.log').length, 1);
    });

    test('is repeated only in the item that has created the path', async (t) => {
      const project = await corrected(t, `each('make', { 'a', 'b' }, { jobs = 1 }, function() ${command} end)`, ':');
      await project.exits(0, 'resume', '--rerun', 'make/a');
      assert.equal(project.lines('made.log').length, 2);
    });
  });
}

describe('a withdrawn skip or mark', { concurrency: 2 }, () => {
  const ADD = "function() verify() change 'printf x >>out' end";
  const PACK = "step('pack', function() change 'touch out; cp out live.log' end)";

  /** Decides the step after its failure, runs to the gate, and withdraws the decision. */
  async function withdrawn(t, steps, decision, { isInAdvance = false, files } = {}) {
    const project = await checkout(t, `gate 'start'\n${steps}\ngate 'go'`, files);
    await project.exits(isInAdvance ? 10 : 1, 'run', 'r.lua', ...(isInAdvance ? [] : ['--approve', 'start']));
    const [command, path, ...rest] = decision.split(' ');
    await project.exits(0, command, '@last', path, ...rest, '--reason', 'down');
    await project.exits(10, 'resume', ...(isInAdvance ? ['--approve', 'start'] : []));
    project.write('online', '');
    await project.exits(0, 'mark', '@last', path, 'not-done', '--reason', 'back');
    return project;
  }

  for (const [name, steps, decision, options] of [
    ['of a failed step', `step('add', ${ADD})`, 'skip add'],
    ['of a step that was marked as done', `step('add', ${ADD})`, 'mark add done'],
    ['of a failed non-idempotent command', "step('add', function() process.sh 'test -e online && printf x >>out' end)", 'skip add'],
    ['of an item', `each('add', { 'a' }, ${ADD})`, 'skip add/a'],
    ['in advance', `step('add', ${ADD})`, 'skip add', { isInAdvance: true }],
    ['of a group in advance', `group('add', function() step('a', ${ADD}) end)`, 'skip add', { isInAdvance: true }],
    ['in a called recipe', "run_recipe 'child.lua'", 'skip child/add',
      { files: { 'child.lua': "step('add', function() require('process').sh { 'test -e online && printf x >>out', idempotent = true } end)" } }],
  ]) {
    test(`${name} asks about the later finished steps`, async (t) => {
      const project = await withdrawn(t, `${steps}\n${PACK}`, decision, options);
      const report = await project.exits(11, 'resume', '--approve', 'go');
      assert.match(report, /"pack" finished without "[a-z/]+", which will now run/);
      assert.equal(project.read('out'), '');
      await project.applyChange(report, ['--approve', 'go']);
      assert.equal(project.read('live.log'), 'x');
    });
  }

  test('runs with --reuse, which keeps the later steps', async (t) => {
    const project = await withdrawn(t, `step('add', ${ADD})\n${PACK}`, 'skip add');
    const keep = keeping(await project.exits(11, 'resume'));
    await project.follow(10, keep);
    await project.exits(0, 'resume', '--approve', 'go');
    assert.deepEqual([project.read('out'), project.read('live.log')], ['x', '']);
  });

  test('no longer asks once the step is skipped again', async (t) => {
    const project = await withdrawn(t, `step('add', ${ADD})\n${PACK}`, 'skip add');
    await project.exits(11, 'resume');
    await project.exits(0, 'skip', '@last', 'add', '--reason', 'down again');
    await project.exits(0, 'resume', '--approve', 'go');
    assert.equal(project.read('out'), '');
  });

  for (const [name, steps, decision, options] of [
    ['an earlier step', `${PACK}\nstep('add', ${ADD})`, 'skip add', { isInAdvance: true }],
    ['another item', "each('add', { 'a', 'b' }, { jobs = 1 }, function(item) if item == 'a' then verify() change 'printf x >>out' end end)", 'skip add/a'],
  ]) {
    test(`does not ask about ${name}`, async (t) => {
      const project = await withdrawn(t, steps, decision, options);
      await project.exits(0, 'resume', '--approve', 'go');
      assert.equal(project.read('out'), 'x');
    });
  }
});

describe('the write-ahead log of a database that a step has read', { concurrency: 2 }, () => {
  const EXPORT = "step('export', function() change 'cat shop.db >out' end)";
  const database = (log) => ({ '.gitignore': 'online\nout\nbin\nshop.db*\n', 'shop.db': 'rows', ...log });

  for (const [name, log] of [['grows', { 'shop.db-wal': 'a' }], ['is new', {}]]) {
    test(`asks if it ${name}`, async (t) => {
      const project = await corrected(t, EXPORT, 'printf b >>shop.db-wal', database(log));
      assert.match(await project.exits(11, 'resume'), /shop\.db has changed since it was read while "export" ran/);
    });
  }

  for (const [name, log, change] of [
    ['is unchanged', { 'shop.db-wal': 'a' }, 'touch shop.db-wal'],
    ['is empty, and is removed', { 'shop.db-wal': '' }, 'rm shop.db-wal'],
    ['is new and empty', {}, 'touch shop.db-wal'],
  ]) {
    test(`does not ask if it ${name}`, async (t) => {
      const project = await corrected(t, EXPORT, change, database(log));
      await project.exits(0, 'resume');
    });
  }

  test('does not ask if a service of the run has the database open', async (t) => {
    const service = `step('app', function()
      require('service').start { 'sh', '-c', 'exec 3<>shop.db 4<>shop.db-wal; echo up; exec sleep 60', name = 'app', ready = { log = 'up' } }
    end)`;
    const project = await corrected(t, `${service}\n${EXPORT}`, 'printf b >>shop.db-wal', database({ 'shop.db-wal': 'a' }));
    await project.exits(0, 'resume');
  });
});

test('a deleted file is reported as deleted', async (t) => {
  const project = await corrected(t, "step('a', function() change 'cp conf out' end)\nstep('b', function() fs.read 'conf' end)", 'rm conf');
  assert.match(await project.exits(11, 'resume'), /conf was deleted after "b" used it; conf was deleted after it was read while "a" ran/);
});

test('a session that repeats steps does not say that finished steps are kept', async (t) => {
  const project = await corrected(t, "step('a', function() change ':' end)\nstep('b', function() change ':' end)");
  const output = await project.exits(0, 'resume', '--from', 'b', '--yes');
  assert.match(output, /uncommitted changes are different/);
  assert.doesNotMatch(output, /do not run again/);
});

test('the stop at a failed script names the line that failed', async (t) => {
  const project = await checkout(t, "step('s', function() process.sh 'touch out\\n  cp absent out\\ntouch out' end)");
  await project.exits(1, 'run', 'r.lua');
  assert.match((await project.exits(12, 'resume')).replace(/\s+/g, ' '), /had already run touch; the line that failed is `cp absent out`/);
});

test('a killed step that continues may change a file that its nested step has read', async (t) => {
  const project = new InputProject(t, `step('outer', function()
    step('read', function() return fs.read 'conf' end)
    change 'test -e killed || { touch killed; kill -9 "$(cat pid)"; }'
    fs.write('conf', 'new')
    verify()
  end)`);
  await project.sh("sh -c 'echo $$ >pid; exec runbook run r.lua' || test -e killed");
  await project.exits(1, 'resume');
  project.write('online', '');
  await project.exits(0, 'resume');
});
