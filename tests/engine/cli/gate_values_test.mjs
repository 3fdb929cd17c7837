// An approval covers the values that the gate showed.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { describe } from 'node:test';
import { Project } from '../../support/project.mjs';
import { EVERYWHERE, inPlace, test, testIn } from '../../support/resume_place.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

const READ = "step('read', function() return tonumber(fs.read 'amount') end)";
const SETUP = "setup(function() return tonumber(process.sh { 'cat amount', reads = true }.text) end)";
const GATE = "gate('send', { show = { amount = amount } })";
const RERUN = ['--rerun', 'read'];

const PaymentProject = inPlace(Project, ['fixed', 'paid']);

const edit = (project, from, to) => project.write('r.lua', project.read('r.lua').replace(from, to));

/** A payment of 10 that was approved and has failed. Its cause is fixed, and the file `amount` now has 99. */
async function approvedPayment(t, { amount = READ, gate = GATE, params = '' } = {}) {
  const project = new PaymentProject(t, { TOKEN: 'first-token' });
  project.write('.gitignore', 'amount\n');
  project.write('amount', '10');
  project.write('r.lua', `local fs, process = require 'fs', require 'process'
    local p = recipe { params = { ${params} } }
    local amount = ${amount}
    ${gate}
    step('reserve', { undo = function() fs.write('undone', '') end }, function() end)
    step('pay', function() process.sh('test -e fixed; echo ' .. amount .. ' >>paid') end)`);
  assert.match(await project.exits(1, 'run', 'r.lua', '--approve', 'send'), /test -e \S*fixed/);
  project.write('fixed', '');
  project.write('amount', '99');
  return project;
}

const CHANGES = {
  '--rerun': { flags: RERUN },
  '--rerun of a group': { amount: `group('inputs', function() return ${READ} end)`, flags: ['--rerun', 'inputs'] },
  '--rerun in an earlier session': { change: (project) => project.runbook('resume', ...RERUN, '--until', 'read') },
  '--rerun, with the value in its text': { gate: "gate('send', { text = '' .. amount })", flags: RERUN },
  '--rerun, as a manual step': { gate: GATE.replace('gate', 'manual'), flags: RERUN },
  'a marked result': { change: (project) => project.exits(0, 'mark', '@last', 'read', 'done', '--result', '99', '--reason', 'typo') },
  '--may-change': { params: 'n = param.integer { default = 10 }', amount: 'p.n', flags: ['-p', 'n=99', '--may-change', 'n'], places: EVERYWHERE },
  'a parameter that may change': { params: 'n = param.integer { default = 10, may_change = true }', amount: 'p.n', flags: ['-p', 'n=99'] },
  'a change of AWS_PROFILE': { amount: SETUP, change: (project) => (project.env.AWS_PROFILE = 'prod'), flags: ['--may-change', 'AWS_PROFILE'] },
  'a change of a value from setup': { amount: "setup(function() return fs.exists 'fixed' and 99 or 10 end)", places: EVERYWHERE },
  'an edit': { amount: '10', change: (project) => edit(project, '= 10', '= 99'), places: EVERYWHERE },
};

describe('the values of an approval', { concurrency: 2 }, () => {
  for (const [name, { flags = [], change, places = [], ...recipe }] of Object.entries(CHANGES)) {
    testIn(places, `a gate with another value asks again after ${name}`, async (t) => {
      const project = await approvedPayment(t, recipe);
      await change?.(project);
      const history = /Earlier decisions:[^]*approved by[^]*: 10 -> 99/;
      assert.match(await project.exits(10, 'resume', ...flags), history);
      assert.match((await project.runbook('status')).stdout, history);
      assert.equal(project.read('paid'), '');
      assert.match(await project.exits(0, 'resume', '--approve', 'send'), history);
      assert.deepEqual(project.lines('paid'), ['99']);
    });
  }

  for (const [place, gate, path] of [
    ['a finished step', `step('review', function() log(p.other) ${GATE} end)`, 'review/send'],
    ['a group whose failure was caught', `pcall(group, 'first', function() ${GATE} step('try', error) end)`, 'first/send'],
  ]) {
    test(`a gate inside ${place} asks again in a resume that changes its values, unless --reuse names it`, async (t) => {
      const project = new Project(t);
      project.write('r.lua', `local changing = param.integer { default = 1, may_change = true }
        local p = recipe { params = { n = changing, other = changing } }
        local amount = p.n
        ${gate}
        step('pay', function() error 'declined' end)`);
      assert.match(await project.exits(1, 'run', 'r.lua', '--approve', path), /declined/);
      await project.exits(1, 'resume', '-p', 'other=2');
      await project.exits(1, 'resume', '-p', 'n=999', '--reuse', path);
      await project.exits(1, 'resume', '-p', 'n=999');
      const report = await project.exits(10, 'resume', '-p', 'n=500');
      assert.match(report, new RegExp(`a shown value has changed since "${path}" used it[^]*1 -> 500`));
      assert.doesNotMatch(report, /declined/);
    });

    test(`a gate inside ${place} asks again in a resume in which setup changes its values`, async (t) => {
      const project = new Project(t, { AMOUNT: '10' });
      project.write('r.lua', `local p = setup(function()
          return { amount = require('process').sh { 'printenv AMOUNT', reads = true }.text, other = require('process').sh { 'echo $$', reads = true }.text }
        end)
        local amount = p.amount
        ${gate}
        step('count', function() gate('list', { show = { count = #require('fs').list '.' } }) end)
        step('pay', function() error 'declined' end)`);
      assert.match(await project.exits(1, 'run', 'r.lua', '--approve', path, '--approve', 'count/list'), /declined/);
      for (const [amount, code, ...flags] of [[10, 1], [999, 1, '--reuse', path], [999, 1], [500, 10]]) {
        project.env.AMOUNT = String(amount);
        assert.match(await project.exits(code, 'resume', ...flags), code === 1 ? /declined/ : /a shown value has changed[^]*10"? -> "?500/);
      }
      assert.match(await project.exits(1, 'resume', '--approve', path), /declined/);
    });
  }

  test('a renamed gate is compared with its former self', async (t) => {
    const project = await approvedPayment(t);
    edit(project, "'send', {", "'release', { renamed_from = 'send',");
    assert.match(await project.exits(10, 'resume', ...RERUN), /10 -> 99/);
  });

  test('a retried item that changes the total reopens the gate', async (t) => {
    const amount = `10 each('extra', { 'a', 'b' }, { max_failures = 1 }, function(item)
      if item == 'b' then fs.read 'fixed' amount = 99 end -- runbook: ignore
    end)`;
    const project = await approvedPayment(t, { amount });
    assert.match(await project.exits(10, 'resume', '--retry-failed'), /10 -> 99/);
  });

  test('equal values keep the approval after a rerun, an edit, a move and a rotated secret', async (t) => {
    const project = await approvedPayment(t, {
      params: "token = param.secret { env = 'TOKEN' }, file = param.path { default = 'amount' }",
      gate: "gate('send', { text = p.file .. ' ' .. p.token, show = { amount, p.file, p.token } })",
    });
    const moved = new Project(t, { TOKEN: 'second-token' });
    for (const name of fs.readdirSync(project.root)) fs.renameSync(project.path(name), moved.path(name));
    moved.write('amount', '10');
    edit(moved, 'test -e', 'test -f');
    assert.doesNotMatch(await moved.exits(0, 'resume', ...RERUN, '--may-change', 'token', '--accept-changes'), /send has changed/);
    assert.deepEqual(moved.lines('paid'), ['10']);
  });

  test('one printed command approves the gates whose values change in every session', async (t) => {
    const project = new Project(t);
    project.write('r.lua', `local sh = require('process').sh
      local load = setup(function() return sh { 'echo $$', reads = true }.text end)
      gate('a', { show = { load } }) step('one', function() end)
      gate('b', { show = { load } }) step('two', function() sh 'test -e fixed' end)`);
    await project.exits(1, 'run', 'r.lua', '--approve', 'a', '--approve', 'b');
    project.write('fixed', '');
    assert.doesNotMatch(await project.exits(10, 'resume'), /whatever these gates/);
    const report = await project.exits(10, 'resume', '--approve', 'a');
    assert.match(report, /read such a value in a step/);
    await project.exits(0, .../runbook (resume \S+ --approve a --approve b)/.exec(report)[1].split(' '));
  });

  testIn(EVERYWHERE, 'a gate that shows the time, an environment variable or a result keeps its approval', async (t) => {
    const project = await approvedPayment(t, {
      amount: "step('read', function() return fs.exists 'fixed' and 99 or 10 end)",
      gate: "gate('send', { show = { amount, now(), env 'HOME' } })",
    });
    project.env.HOME = project.path('other');
    await project.exits(0, 'resume');
    assert.deepEqual(project.lines('paid'), ['10']);
  });

  test('a value that became a secret after the approval has not changed', async (t) => {
    const project = new Project(t);
    project.write('key', 'public-key-7Hq2');
    project.write('r.lua', `local fs, process = require 'fs', require 'process'
      local key = step('read', function() return fs.read 'key' end)
      gate('use', { text = 'Use ' .. key, show = { key = key, setting = 'key = ' .. key } })
      step('keep', function() process.run { 'cat', 'key', reads = true, keep = 'key' } end)
      step('pay', function() error 'declined' end)`);
    await project.exits(1, 'run', 'r.lua', '--approve', 'use');
    edit(project, "error 'declined'", '');
    assert.doesNotMatch(await project.exits(0, 'resume'), /use has changed/);
  });

  test('reworded instructions do not repeat a manual step', async (t) => {
    const project = await approvedPayment(t, { amount: '10', gate: "manual('send', { text = 'Call the bank' })" });
    edit(project, 'Call', 'Phone');
    await project.exits(0, 'resume');
  });

  test('a plan names the gate that would ask again, and keeps the approval', async (t) => {
    const project = await approvedPayment(t);
    assert.match(await project.exits(0, 'resume', '--dry-run', ...RERUN), /needs approval/);
    assert.doesNotMatch(await project.exits(0, 'resume', '--dry-run'), /needs approval/);
    await project.exits(0, 'resume', '--reuse', 'read');
    assert.deepEqual(project.lines('paid'), ['10']);
  });

  for (const command of [['cancel'], ['undo', '--yes', '--accept-changes']]) {
    test(`${command[0]} does not ask again`, async (t) => {
      const project = await approvedPayment(t, { amount: '10' });
      edit(project, '= 10', '= 99');
      await project.exits(0, ...command, '@last');
      assert.equal(project.exists('undone'), command[0] === 'undo');
    });
  }

  test('the steps after a reopened gate can be undone, also after a denial', async (t) => {
    for (const isDenied of [false, true]) {
      const project = await approvedPayment(t);
      await project.exits(10, 'resume', ...RERUN);
      if (isDenied) {
        await project.exits(0, 'deny', '@last', 'send');
        await project.exits(1, 'resume');
      }
      await project.exits(0, 'undo', '@last', '--yes');
      assert.ok(project.exists('undone'));
    }
  });

  test('a cancel at a reopened gate runs the cleanup that follows the gate', async (t) => {
    const project = await approvedPayment(t, { gate: `${GATE} finally(function() fs.write('cleaned', '') end)` });
    await project.exits(10, 'resume', ...RERUN);
    assert.ok(!project.exists('cleaned'));
    await project.exits(0, 'cancel', '@last');
    assert.ok(project.exists('cleaned'));
  });

  test('the prompt shows the earlier approval and both values', async (t) => {
    const project = await approvedPayment(t);
    const run = new TerminalRun(project, ['resume', ...RERUN]);
    await run.answer(/approved by[^]*amount: 10 -> 99/, 'a');
    await run.exits(0);
    assert.deepEqual(project.lines('paid'), ['99']);
  });
});
