// At each stop, a key has the same effects and leaves the same state as the command that the stop prints for it.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { describe, test } from 'node:test';

import { stopTable } from '../../docs/declared.mjs';
import { sampled } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { cases, StopProject } from './cases.mjs';
import { commandLines, withAnswers } from './printed_commands.mjs';

/** The command of each key. The other keys leave the question. */
const COMMANDS = {
  u: /--reuse |--may-change \S+$/,
  p: /--repeat /,
  w: /--new /,
  e: /--rerun /,
  g: /--from /,
  c: /--accept-changes|--despite /,
  r: /resume \S+$/,
  y: /--repeat |--may-change /,
};
const OTHER_KEYS = ['x', 'n'];
/** These stops ask nothing. */
const WITHOUT_KEYS = ['changed_commit', 'missing_edit', 'missing_file', 'mistyped_limit', 'other_clone', 'other_commit', 'other_container',
  'read_of_store', 'stopped_run', 'unsaved_work'];
/** No command answers these: the one needs an edit of the recipe, and the other a choice of the project. */
const WITHOUT_COMMANDS = ['ignored_setting', 'ambiguous_root'];

const questions = (output) => output.split('your choice:').length - 1;

/** Returns the files that the recipes write, the states of all runs, and the steps of the latest one. A Job's UID is random. */
async function outcome(project, code) {
  const names = readdirSync(project.root, { withFileTypes: true }).filter((entry) => entry.isFile()).map(({ name }) => name);
  const { steps } = await project.json('status', '--all');
  return {
    code,
    files: Object.fromEntries(names.map((name) => [name, project.read(name).replace(/"uid": "\d+"/, '')])),
    runs: (await project.json('runs')).map(({ state }) => state),
    steps: steps.map(({ path, state }) => `${path}: ${state}`),
  };
}

/** Answers `count` questions with the key. */
async function press(project, args, key, count) {
  const terminal = await project.atTerminal(args);
  for (let asked = 1; asked <= count && !terminal.process.hasEnded; asked += 1) {
    terminal.type(key);
    await waitUntil(() => terminal.process.hasEnded || questions(terminal.output) > asked, { describe: () => terminal.output });
  }
  assert.ok(questions(terminal.output) <= count, terminal.output);
  return outcome(project, await terminal.exitCode());
}

async function follow(project, line) {
  const confirmed = line.includes('--from') && !line.includes('--yes') ? `${line} --yes` : line;
  const { code } = await project.start('sh', '-c', confirmed.replace('runbook', `'${project.program}'`)).ended;
  return outcome(project, code);
}

async function compareKeys(t, kind) {
  const project = new StopProject(t);
  const args = await cases[kind].prepare(project, true);
  const restoreStart = project.snapshot();
  const { output, hasAsked } = await project.declines(args);
  assert.equal(hasAsked, !WITHOUT_KEYS.includes(kind), output);
  if (!hasAsked) return;
  const restoreStop = project.snapshot();
  const [prompt, report] = output.split('your choice:');
  const keys = [...prompt.matchAll(/^ {2}[a-z]*\[(.)\]/gm)].map(([, key]) => key).filter((key) => !OTHER_KEYS.includes(key));
  assert.ok(keys.length > 0, output);
  // Only `status` prints the minor answers.
  const lines = commandLines(report + (await project.runbook('status')).output).flatMap(withAnswers).filter((line) => /^runbook (resume|undo) /.test(line));
  // A plan has one question for each undecided step.
  const count = commandLines(report)[0]?.match(/--ANSWER/g)?.length ?? 1;
  for (const key of keys) {
    const line = lines.find((candidate) => COMMANDS[key].test(candidate));
    assert.ok(line, `no command for ${key}:\n${output}`);
    restoreStop();
    const expected = await follow(project, line);
    assert.equal(expected.code, 0, line);
    restoreStart();
    assert.deepEqual(await press(project, args, key, count), expected, `${key} differs from ${line}`);
  }
}

describe('keys', { concurrency: 2 }, () => {
  for (const { kind } of sampled(stopTable().filter((row) => !WITHOUT_COMMANDS.includes(row.kind)))) {
    test(kind, { skip: cases[kind].skip }, (t) => compareKeys(t, kind));
  }
});

test('the key for an older run accepts no other branch', async (t) => {
  const project = new StopProject(t);
  project.recipe('');
  await project.commit();
  const args = await cases.newer_run.prepare(project, true);
  await project.sh('git switch -qc other');
  const effects = project.read('effects');
  const terminal = await project.atTerminal(args);
  terminal.type('c');
  assert.equal(await terminal.exitCode(), 12, terminal.output);
  assert.match(terminal.output, /this checkout is on the branch other/);
  assert.equal(project.read('effects'), effects);
});
