// A month of cron: the job fails on two nights, and is killed inside a once call on a third.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { runbook } from '../../support/project.mjs';
import { NightlyProject, night } from './nightly_project.mjs';

const DAYS = Array.from({ length: 31 }, (_, i) => `2026-12-${String(i + 1).padStart(2, '0')}`);
const FAILING = [5, 20];
const KILLED = 12;
const daysWithout = (...nights) => DAYS.filter((_, i) => !nights.includes(i + 1));

/** Runs the month, and returns by night what was notified other than success. `morning` is the operator. */
async function month(project, flags, morning = () => {}) {
  const told = {};
  for (const [index, day] of DAYS.entries()) {
    const number = index + 1;
    if (FAILING.includes(number)) {
      project.write('broken', '');
      await project.exits(1, ...night(day, ...flags));
      await project.sh('rm broken');
    } else if (number === KILLED) {
      await project.interrupt('SIGKILL', ...night(day, ...flags));
    } else if ((await project.runbook(...night(day, ...flags))).code === 0 && number % 3 === 0) {
      assert.match((await project.exits(0, ...night(day, ...flags))).output, /Nothing to do/); // cron fires twice
    }
    const messages = project.messages().filter((message) => message.event !== 'succeeded');
    if (messages.length > 0) told[number] = messages.map((message) => `${message.event} ${message.once_for.slice(-2)}`);
    await morning(number, messages);
  }
  return told;
}

describe('31 nights', { concurrency: true }, () => {
  test('every blocked night notifies, and names the command that unblocks it', async (t) => {
    const project = new NightlyProject(t);
    const told = await month(project, ['--continue'], async (number, messages) => {
      const blocked = messages.find((message) => message.event === 'blocked');
      if (!blocked) return;
      const command = blocked.next.find((line) => line.includes(' not-done '));
      assert.match(command, new RegExp(`^runbook mark ${blocked.run} send not-done`));
      if (number === 15) await project.sh(command.replace('runbook', `'${runbook}'`));
    });
    assert.deepEqual(told, {
      5: ['failed 05'], 13: ['crashed 12', 'blocked 13'], 14: ['blocked 14'], 15: ['blocked 15'], 20: ['failed 20'],
    });
    assert.deepEqual(project.lines('sent'), daysWithout(13, 14, 15));
  });

  test('with on_unknown no night is lost, and none is done twice', async (t) => {
    const project = new NightlyProject(t, "on_unknown = 'rerun'");
    assert.deepEqual(await month(project, ['--continue']), { 5: ['failed 05'], 13: ['crashed 12'], 20: ['failed 20'] });
    assert.deepEqual(project.lines('sent'), DAYS);
  });

  test('with --cancel-on-failure a bad night is given up, and blocks no other', async (t) => {
    const project = new NightlyProject(t, "on_unknown = 'fail'");
    const told = await month(project, ['--cancel-on-failure']);
    assert.deepEqual(told, { 5: ['failed 05'], 13: ['crashed 12'], 20: ['failed 20'] });
    assert.deepEqual(project.lines('sent'), daysWithout(KILLED, ...FAILING));
  });
});
