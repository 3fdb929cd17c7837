// A stop prints the same commands at a terminal, in a pipe and in CI, and each of them finishes the run.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { stopTable } from '../../docs/declared.mjs';
import { sampled } from '../../support/share.mjs';
import { cases, StopProject } from './cases.mjs';
import { withAnswers } from './printed_commands.mjs';

const RUN_ID = /\b[0-9a-z]{4}-[a-z]+-[a-z]+\b/;
const FINAL_STATES = { cancel: 'cancelled', undo: 'undone' };

const MODES = {
  terminal: (project, args) => project.declines(args),
  CI: (project, args) => project.start('env', 'CI=true', project.program, ...args).ended,
  pipe: (project, args) => project.runbook(...args),
};

/** Returns the complete commands after `Next:`, with a plan's answers, and without the program's name and the --yes of --from. */
function printedAnswers(output) {
  const advice = output.slice(output.lastIndexOf('Next:'));
  const commands = advice.match(/(?<=runbook )(resume|mark|cancel|undo) [^#\n]*/g) ?? [];
  return commands.flatMap(withAnswers).map((command) => command.trim().replace(/(--from .*) --yes$/, '$1')).filter((command) => !/PATTERN|STEP/.test(command));
}

async function stop(project, args, row, mode) {
  const effects = project.read('effects');
  const { code, output } = await MODES[mode](project, args);
  assert.equal(code, row.exit, `${mode}:\n${output}`);
  assert.match(output, new RegExp(`^${row.code}  [^]*^Next:`, 'm'));
  assert.doesNotMatch(output.slice(output.lastIndexOf('Next:')), /runbook rewind|(?<!More choices): +runbook /);
  assert.equal(project.read('effects'), effects, output);
  const states = (await project.json('runs')).map(({ state }) => state);
  return { states, answers: printedAnswers(output) };
}

async function follow(project, answer) {
  const [command] = answer.split(' ');
  const [run] = RUN_ID.exec(answer);
  const needsYes = answer.includes('--from') && !answer.includes('--yes');
  await project.sh(`'${project.program}' ${answer}${needsYes ? ' --yes' : ''}`);
  if (command === 'mark') await project.exits(0, 'resume', run);
  assert.equal((await project.json('status', run)).state, FINAL_STATES[command] ?? 'ok', answer);
}

async function checkStop(t, row) {
  const { prepare, answers: expected = [], correct, otherAnswer } = cases[row.kind];
  assert.ok(expected.length > 0 || otherAnswer, 'the case has no answer');
  const project = new StopProject(t);
  const args = await prepare(project, true);
  const restoreStart = project.snapshot();
  const outcomes = [];
  for (const mode of Object.keys(MODES)) {
    restoreStart();
    outcomes.push(await stop(project, args, row, mode));
  }
  // A command that starts the run gives it another ID each time.
  const [terminal, ci, pipe] = outcomes.map(({ states, answers }) => ({ states, answers: answers.map((answer) => answer.replace(RUN_ID, 'RUN')) }));
  assert.deepEqual(ci, pipe);
  assert.deepEqual(terminal, pipe);
  for (const pattern of expected) assert.match(pipe.answers.join('\n'), pattern);

  const restoreStop = project.snapshot();
  for (const answer of outcomes.at(-1).answers) {
    await correct?.(project);
    await follow(project, answer);
    restoreStop();
  }
  await otherAnswer?.(project);
}

const rows = stopTable();

test('every row has a case', () => {
  assert.deepEqual(Object.keys(cases).sort(), rows.map(({ kind }) => kind).sort());
});

describe('answers', { concurrency: 2 }, () => {
  for (const row of sampled(rows.filter(({ kind, stopsUnattended }) => cases[kind] && stopsUnattended))) {
    test(`${row.kind} stops in every mode, and each answer finishes the run`, { skip: cases[row.kind].skip }, (t) => checkStop(t, row));
  }
});
