// A skip or mark follows its command when an edit renames the step or moves the command.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const CHARGE = `step('charge', function() act('charge') end)`;
const MOVED = `step('charge', function() end)\nstep('send', function() act('charge') act('rest') end)`;
const PAYOUT = `step('payout', function()\n${CHARGE}\nstep('mail', function() act('mail') end)\nend)`;
const RENAMED = PAYOUT.replace('payout', 'payouts');
const TAKEN_OUT = `step('payout', function() end)\n${CHARGE}`;
const ENDINGS = { failed: ['exit 1', 1], interrupted: ['kill -9 $$', 11] };

class Stopped extends Project {
  /** Runs `body`, whose first command ends as `ending` says after it has acted. */
  static async create(t, body, { ending = 'failed' } = {}) {
    const [end, code] = ENDINGS[ending];
    const project = Object.assign(new Stopped(t), { end });
    project.recipe(body);
    await project.exits(code, 'run', 'r.lua');
    return project;
  }

  recipe(body) {
    this.write('r.lua', `local sh = require('process').sh
      local function act(name) require('process').run { 'sh', '-c', 'echo ' .. name .. ' >> acts; [ -e again ] || { touch again; ${this.end}; }' } end
      ${body}\n`);
  }

  decide(step, verdict) {
    const words = verdict === 'skip' ? ['skip', '@last', step] : ['mark', '@last', step, verdict];
    return this.exits(0, ...words, '--reason', 'test');
  }

  /** Checks that the edit is questioned, and that --same runs no command. */
  async assertKept(body, step, code = 0) {
    this.recipe(body);
    const question = await this.exits(12, 'resume');
    assert.match(question, /RB1208/);
    await this.exits(code, 'resume', '--same', step);
    assert.deepEqual(this.lines('acts'), ['charge']);
    return question;
  }

  async assertSilent(body, acts) {
    this.recipe(body);
    await this.exits(0, 'resume');
    assert.deepEqual(this.lines('acts'), acts);
  }
}

for (const ending of Object.keys(ENDINGS)) {
  for (const [verdict, code] of [['skip', 0], ['done', 0], ['failed', 1]]) {
    test(`a rename keeps "${verdict}" of the step around a command that was ${ending}`, async (t) => {
      const project = await Stopped.create(t, PAYOUT, { ending });
      await project.decide('payout', verdict);
      await project.assertKept(RENAMED, 'payouts', code);
    });
  }
  for (const verdict of ['skip', 'done']) {
    test(`a move keeps "${verdict}" of a command that was ${ending}`, async (t) => {
      const project = await Stopped.create(t, CHARGE, { ending });
      await project.decide('charge', verdict);
      assert.match(await project.assertKept(MOVED, 'send'), /with\s+--same,\s+that\s+applies/);
    });
  }
}

test('a rename keeps the skip of one nested step, and runs the next', async (t) => {
  const project = await Stopped.create(t, PAYOUT);
  await project.decide('payout/charge', 'skip');
  project.recipe(RENAMED);
  await project.exits(12, 'resume');
  await project.exits(0, 'resume', '--same', 'payouts');
  assert.deepEqual(project.lines('acts'), ['charge', 'mail']);
});

test('a step that is taken out of a skipped step keeps the skip', async (t) => {
  const project = await Stopped.create(t, PAYOUT);
  await project.decide('payout', 'skip');
  await project.assertKept(TAKEN_OUT, 'charge');
});

test('a function whose source cannot be compared does not count as unchanged', async (t) => {
  const project = await Stopped.create(t, PAYOUT.replaceAll('\n', ' '));
  await project.decide('payout', 'skip');
  await project.assertKept(TAKEN_OUT.replaceAll('\n', ' '), 'charge');
});

test('a skip is kept although the command was marked as not done before', async (t) => {
  const project = await Stopped.create(t, PAYOUT, { ending: 'interrupted' });
  await project.decide('payout/charge', 'not-done');
  await project.decide('payout', 'skip');
  await project.assertKept(RENAMED, 'payouts');
});

test('a skip that has followed its command can be withdrawn', async (t) => {
  const project = await Stopped.create(t, CHARGE);
  await project.exits(0, 'skip', '@last', 'charge', '--reason', 'test');
  await project.assertKept(`${MOVED} gate 'go'`, 'send', 10);
  await project.decide('send', 'not-done');
  await project.exits(10, 'resume');
  assert.deepEqual(project.lines('acts'), ['charge', 'charge', 'rest']);
});

test('--new runs the command of a skipped step', async (t) => {
  const project = await Stopped.create(t, CHARGE);
  await project.decide('charge', 'skip');
  project.recipe(MOVED);
  await project.exits(0, 'resume', '--new', 'send');
  assert.deepEqual(project.lines('acts'), ['charge', 'charge', 'rest']);
});

test('harmless: a failed command without a decision is moved', async (t) => {
  const project = await Stopped.create(t, CHARGE);
  await project.assertSilent(MOVED, ['charge', 'charge', 'rest']);
});

test('harmless: a new step makes a different call', async (t) => {
  const project = await Stopped.create(t, CHARGE);
  await project.decide('charge', 'done');
  await project.assertSilent(`${CHARGE}\nstep('other', function() act('other') end)`, ['charge', 'other']);
});

test('harmless: a later step makes an equal call, and the marked step is unchanged', async (t) => {
  const project = await Stopped.create(t, PAYOUT);
  await project.decide('payout', 'done');
  await project.assertSilent(`${PAYOUT}\nstep('later', function() log 'again' act('charge') end)`, ['charge', 'charge']);
});

test('harmless: the next item of an edited loop makes an equal call', async (t) => {
  const loop = (extra) => `each('hosts', { 'a', 'b' }, function() ${extra} act('charge') end)`;
  const project = await Stopped.create(t, loop(''));
  await project.decide('hosts/a', 'done');
  await project.assertSilent(loop(`log 'edited'`), ['charge', 'charge']);
});
