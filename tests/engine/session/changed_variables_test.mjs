// A resume follows a corrected environment variable, and asks about the finished steps that have used the old value.
import assert from 'node:assert/strict';
import { describe } from 'node:test';

import { CHECKOUTS, test, testIn } from '../../support/resume_place.mjs';
import { InputProject } from '../files/inputs/project.mjs';

const CHECK = "step('check', verify)";
const pay = (amount, name = 'pay') => `step('${name}', function() process.sh('echo ' .. ${amount} .. ' >>paid') end)`;
const READ = "local amount = env 'AMOUNT'";
const OUTDATED = /the environment variable AMOUNT has changed since "pay/;

/** Returns a project whose run has failed with `before`, and whose environment now has `after`. */
async function failed(t, steps, before = { AMOUNT: '500' }, after = { AMOUNT: '50' }, files = {}) {
  const project = new InputProject(t, steps, files);
  Object.assign(project.env, before);
  await project.failAndCorrect({});
  for (const name of Object.keys(before)) delete project.env[name];
  Object.assign(project.env, after);
  return project;
}

describe('the present value applies if no finished step has used the old one', { concurrency: 2 }, () => {
  const CASES = {
    'read before the steps': [`${READ} ${pay(1, 'other')} ${CHECK} ${pay('amount')}`, ['1', '50']],
    'read by the failed step': [`step('pay', function() ${READ} verify() process.sh('echo ' .. amount .. ' >>paid') end)`, ['50']],
    'a default': [`local amount = env('AMOUNT', '500') ${CHECK} ${pay('amount')}`, ['50'], {}],
    'another field of a table': [`local c = { a = env 'AMOUNT', b = 1 } ${pay('c.b', 'other')} ${CHECK} ${pay('c.a')}`, ['1', '50']],
    'expanded by the failed script': [`step('pay', function() change 'test -e online; echo $AMOUNT >>paid' end)`, ['50']],
    'overridden for the script': [`step('a', function() process.sh { 'echo $AMOUNT >>paid', env = { AMOUNT = '1' } } end) ${CHECK}`, ['1']],
    'a longer name': [`${pay("'${AMOUNTS:-1}'")} ${CHECK}`, ['1']],
  };
  for (const [name, [steps, paid, before]] of Object.entries(CASES)) {
    testIn(CHECKOUTS, name, async (t) => {
      const project = await failed(t, steps, before);
      assert.doesNotMatch(await project.exits(0, 'resume'), /warning/);
      assert.deepEqual(project.lines('paid'), paid);
    });
  }
});

describe('a finished step that has used the old value stops the resume', { concurrency: 2 }, () => {
  const CASES = {
    'read before the steps': `${READ} ${pay('amount')}`,
    'a derived value': `local amount = tonumber(env 'AMOUNT') + 0 ${pay('amount')}`,
    'read by the step': pay("env 'AMOUNT'"),
    'read by an item': `each('pay', { 'a' }, function() process.sh('echo ' .. env 'AMOUNT' .. ' >>paid') end)`,
    'read by a nested step': `step('pay', function() ${pay("env 'AMOUNT'", 'inner')} end)`,
    'read by setup': `local amount = setup(function() return env 'AMOUNT' end) ${pay('amount')}`,
    'read before a step that cannot be compared': `${READ} if attach('r.lua').size > 0 then ${pay('amount')} end`,
    'expanded by a script': pay("'$AMOUNT'"),
    'expanded with a default': pay("'${AMOUNT:-1}'"),
    'expanded in arithmetic': pay("'$((0 + AMOUNT))'"),
    'expanded in setup': `local amount = setup(function() return process.sh { 'echo $AMOUNT', reads = true }.text end) ${pay('amount')}`,
  };
  for (const [name, steps] of Object.entries(CASES)) {
    testIn(CHECKOUTS, name, async (t) => {
      const project = await failed(t, `${steps} ${CHECK}`);
      assert.match(await project.exits(11, 'resume'), OUTDATED);
      assert.deepEqual(project.lines('paid'), ['500']);
      await project.exits(0, 'resume', '--rerun', 'pay');
      assert.deepEqual(project.lines('paid'), ['500', '50']);
    });
  }
});

for (const [source, prelude, amount] of [['env', READ, 'amount'], ['env in a step', '', "env 'AMOUNT'"], ['a script', '', "'$AMOUNT'"]]) {
  const steps = `${prelude} ${pay(amount)} ${CHECK} ${pay(amount, 'later')} gate 'go'`;
  for (const answer of [['--reuse', 'pay'], ['--may-change', 'AMOUNT']]) {
    testIn(CHECKOUTS, `${source}: ${answer[0]} holds until the next change`, async (t) => {
      const project = await failed(t, steps);
      await project.exits(11, 'resume');
      await project.exits(10, 'resume', ...answer);
      await project.exits(10, 'resume');
      assert.deepEqual(project.lines('paid'), ['500', '50']);
      project.env.AMOUNT = '5';
      assert.match(await project.exits(11, 'resume'), /AMOUNT has changed since "pay", "later"/);
    });
  }
  test(`${source}: the old value ends the stop`, async (t) => {
    const project = await failed(t, steps);
    await project.exits(11, 'resume');
    project.env.AMOUNT = '500';
    assert.doesNotMatch(await project.exits(10, 'resume'), /has changed/);
    assert.deepEqual(project.lines('paid'), ['500', '500']);
  });
}

test('a finished script of the failed step counts', async (t) => {
  const project = await failed(t, "step('pay', function() process.sh 'echo $AMOUNT >>paid' verify() end)");
  assert.match(await project.exits(11, 'resume'), /the environment variable AMOUNT has changed since the finished process.sh/);
  await project.exits(0, 'resume', '--reuse', 'pay');
  assert.deepEqual(project.lines('paid'), ['500']);
});

test('a called recipe follows the correction', async (t) => {
  const child = `local process = require 'process' ${READ} ${pay('amount')}`;
  const project = await failed(t, `run_recipe 'child.lua' ${CHECK}`, undefined, undefined, { 'child.lua': child });
  assert.match(await project.exits(11, 'resume'), /AMOUNT has changed since "child\/pay"/);
  await project.exits(0, 'resume', '--rerun', 'child/pay');
  assert.deepEqual(project.lines('paid'), ['500', '50']);
});

testIn(CHECKOUTS, 'an absent variable keeps its value, also for new and repeated steps', async (t) => {
  const steps = `${pay("env('AMOUNT', '1')")} ${pay("'$AMOUNT'", 'script')} ${CHECK} ${pay("env('AMOUNT', '1')", 'later')}`;
  const project = await failed(t, steps, undefined, {});
  await project.exits(0, 'resume', '--rerun', 'pay', '--reuse', 'script');
  assert.deepEqual(project.lines('paid'), ['500', '500', '500', '500']);
});

test('after a stop, an absent variable has the new value only in an answer', async (t) => {
  for (const [answer, paid] of [[[], ['500', '500']], [['--rerun', 'pay'], ['500', '50', '50']], [['--from', 'pay', '--yes'], ['500', '50', '50']]]) {
    const project = await failed(t, `${READ} ${pay('amount')} ${CHECK} ${pay('amount', 'later')}`);
    await project.exits(11, 'resume');
    delete project.env.AMOUNT;
    await project.exits(0, 'resume', ...answer);
    assert.deepEqual(project.lines('paid'), paid);
  }
});

test('an applied correction stays when the variable is absent', async (t) => {
  const project = await failed(t, `${READ} ${CHECK} gate 'go' ${pay('amount')}`);
  await project.exits(10, 'resume');
  delete project.env.AMOUNT;
  await project.exits(0, 'resume', '--approve', 'go');
  assert.deepEqual(project.lines('paid'), ['50']);
});

describe('variables that are not compared', { concurrency: 2 }, () => {
  for (const [name, more] of [['USER'], ['CI_JOB_ID'], ['GITHUB_RUN_ID', { GITHUB_ACTIONS: 'true' }], ['BUILD_NUMBER', { JENKINS_URL: 'x' }]]) {
    test(name, async (t) => {
      const steps = `local v = env '${name}' ${pay('v')} ${pay(`'$${name}'`, 'script')} ${CHECK} ${pay('v', 'later')}`;
      const project = await failed(t, steps, { [name]: '1', ...more }, { [name]: '2', ...more });
      await project.exits(0, 'resume');
      assert.deepEqual(project.lines('paid'), ['1', '1', '1']);
    });
  }
  const CASES = [['API_TOKEN', 'first-value', 'second-value', 0], ['TOKEN_ADDRESS', 'first-value', 'second-value', 11], ['BUILD_NUMBER', 'first-value', '2', 11],
    ['DB', 'pg://a:first-value@db/x', 'pg://a:second-value@db/x', 0], ['DB', 'pg://a:first-value@db/x', 'pg://a:first-value@other/x', 11]];
  for (const [name, before, after, code] of CASES) {
    test(`a script expands ${name}, which is now ${after}`, async (t) => {
      const project = await failed(t, `step('pay', function() process.sh 'test -n "$${name}"' end) ${CHECK}`, { [name]: before }, { [name]: after });
      await project.exits(code, 'resume');
      await project.sh(`! grep -a -e first-value -e second-value .runbook/state.db*`);
    });
  }
});

for (const command of [['cancel', '@last'], ['undo', '@last', '--yes']]) {
  test(`${command[0]} uses the recorded value, also after a stop`, async (t) => {
    const refund = "function() process.sh('echo back ' .. amount .. ' ' .. env 'AMOUNT' .. ' >>paid') end";
    const [options, ending] = command[0] === 'undo' ? [`{ undo = ${refund} }`, ''] : ['{}', `finally(${refund})`];
    const project = await failed(t, `${READ} ${ending} step('pay', ${options}, function() process.sh('echo ' .. amount .. ' >>paid') end) ${CHECK}`);
    await project.exits(11, 'resume');
    await project.runbook(...command);
    assert.deepEqual(project.lines('paid'), ['500', 'back 500 500']);
  });
}

test('a run that precedes a new one keeps its value', async (t) => {
  const project = new InputProject(t, `${READ} ${CHECK} ${pay('amount')}`, {}, "params = { day = param.string {} }");
  project.env.AMOUNT = '500';
  await project.exits(1, 'run', 'r.lua', '-p', 'day=1');
  project.write('online', '');
  project.env.AMOUNT = '50';
  await project.exits(0, 'run', 'r.lua', '--continue', '-p', 'day=2');
  assert.deepEqual(project.lines('paid'), ['500', '50']);
});

test('a path that follows the project is no change', async (t) => {
  const project = new InputProject(t, '', {});
  project.write('a/r.lua', `${project.read('r.lua')} local out = env 'OUT'
    step('pay', function() process.sh('test -n ' .. out .. '; test -n $OUT') end) ${CHECK}`);
  project.write('a/runbook.yaml', 'version: 1');
  await project.follow(1, 'cd a; OUT=$PWD/out runbook run r.lua');
  await project.follow(0, 'mv a b; cd b; touch online; OUT=$PWD/out runbook resume');
});
