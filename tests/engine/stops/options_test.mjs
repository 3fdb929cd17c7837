// After every stop and with every option, each printed command is valid, and keeps or drops that option as KEPT_BY says.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';

import { stopTable } from '../../docs/declared.mjs';
import { Project, runbook } from '../../support/project.mjs';
import { sampled } from '../../support/share.mjs';
import { cases, StopProject } from './cases.mjs';
import { commandLines, runbookCommands, valuesOf } from './printed_commands.mjs';

/** Ends the name of each step of a case. */
const SUFFIX = ': git tag; say "it\'s"';
const STEP_OPTIONS = ['--rerun', '--reuse', '--repeat', '--new', '--from', '--to'];

// The kinds of printed commands. Those that are not a `resume` or `undo` have their own name.
//   repeat        follows a rejected session, which has recorded nothing
//   answer        answers the question of a session that has started
//   correct       does so by repeating finished work, which an earlier approval does not cover
//   other commit  repeats a rejected `run --continue`, whose approvals were for this commit
//   other run     resumes the run of another clone
//   continue      is any other `resume`, including one after a failed script or a read of the store
//   secret cancel is the `cancel` that accepts the new secret of a rejected session
const RESUMES = ['repeat', 'other commit', 'answer', 'correct', 'continue'];
const KEPT_BY = [
  [[...RESUMES, 'other run', 'run', 'cancel', 'secret cancel', 'mark', 'skip', 'rewind', 'status', 'show'], '--state moved'],
  [[...RESUMES, 'other run', 'run', 'cancel', 'secret cancel'], '-v'],
  [[...RESUMES, 'run'], '--until last', '--dry-run'],
  [['repeat', 'other commit', 'answer', 'correct'],
    '--timeout 1h', '--grace 7s', '--cancel-on-failure', '--accept-new', '--same last', '--new last'],
  [['repeat', 'answer'], '--approve last'],
  [['repeat', 'other commit'],
    '--paths new', '--retry-failed', '--host-gone', '--accept-files', '--restore-files', '--accept-changes', '--may-change PGPORT'],
  [['repeat', 'other commit', 'secret cancel'], '--here'],
  [[], '--answer last.password=secret', '--no-input', '--color never'],
];
/** A run records these, so only a new run needs them. */
const START_OPTIONS = ['--profile staging', '-p region=eu', '--limit *'];
/** It excludes --restart, so other commands are printed with it. */
const ONCE_FOR = '--once-for today';

class OddProject extends StopProject {
  constructor(t) {
    super(t);
    this.write('runbook.yaml', 'version: 1\nprofiles: { staging: {} }\n');
  }

  recipe(steps) {
    const renamed = steps.replace(/\b(step|each)\('(\w+)'/g, (_, call, name) => `${call}([[${name}${SUFFIX}]]`);
    super.recipe(`${renamed}\neach('last', { 'a' }, { limit = true }, function() end)`);
    const source = this.read('r.lua').replace(/recipe \{(?! params)/, '$& params = {},');
    this.write('r.lua', source.replace('params = {', "$& region = param.string { default = 'us' },"));
  }

  commit(paths = 'r.lua') {
    return super.commit(`${paths} runbook.yaml`);
  }

  runbook(...args) {
    return super.runbook(...args.map((word, index) => word + (['--rerun', '--repeat'].includes(args[index - 1]) ? SUFFIX : '')));
  }
}

const empty = new Project({ after });
const parsed = new Set();

/** In a directory without a project, a valid command fails for another reason than its syntax. */
async function assertParses(words) {
  const shape = words.map((word, index) => words[index - 1] === '--state' ? 'state' : word.replace(/^\w{4}-[a-z]+-[a-z]+$/, 'abcd'));
  if (parsed.has(String(shape))) return;
  parsed.add(String(shape));
  assert.match((await empty.runbook(...shape)).output, /^error RB(?!010[12])/, words.join(' '));
}

function kindOf(words, typed, output) {
  if (words[0] === 'cancel' && words.includes('token')) return 'secret cancel';
  if (!['resume', 'undo'].includes(words[0])) return words[0];
  if (/^RB1209 /m.test(output)) return 'other run';
  if (!/^\S+ end /m.test(output)) return typed.includes('--continue') ? 'other commit' : 'repeat';
  if (/^RB1241 |it had already run/m.test(output)) return 'continue';
  // `s` is the failed step of the cases that have only one.
  if (['--rerun', '--from'].flatMap((flag) => valuesOf(words, flag)).some((step) => step !== `s${SUFFIX}`)) return 'correct';
  return STEP_OPTIONS.flatMap((flag) => valuesOf(words, flag)).some((step) => step !== 'last') ? 'answer' : 'continue';
}

/** Runs the command, and returns the valid commands that it prints. */
async function printedBy(project, args) {
  const { code, output } = await project.runbook(...args);
  const commands = code === 0 ? [] : commandLines(output).flatMap((line) => {
    assert.match(line, /\brunbook /, output);
    return runbookCommands(line.replace('r.lua --ANSWER', 'r.lua --restart').replaceAll('--ANSWER', '--rerun'));
  });
  for (const words of commands) {
    await assertParses(words);
    for (const step of STEP_OPTIONS.flatMap((flag) => valuesOf(words, flag))) {
      assert.ok(['last', 'STEP'].includes(step) || step.replace(/\/\w+$/, '').endsWith(SUFFIX), `${step} is not a step:\n${output}`);
    }
  }
  return commands.map((words) => ({ words, kind: kindOf(words, args, output) }));
}

function keeps(words, option) {
  const [flag, value] = option.split(' ');
  return value === undefined ? words.includes(flag) : valuesOf(words, flag).some((found) => found.endsWith(value));
}

function mismatches(commands, option, kinds) {
  const wrong = commands.filter(({ words, kind }) => keeps(words, option) !== kinds.includes(kind));
  return wrong.map(({ words, kind }) => `${kind} must ${kinds.includes(kind) ? 'keep' : 'drop'} ${option}: ${words.join(' ')}`);
}

// The answers to `ambiguous_root` are not runbook commands.
const stops = stopTable().filter(({ kind, stopsUnattended }) => stopsUnattended && kind !== 'ambiguous_root').map(({ kind }) => kind);

describe('printed commands', { concurrency: 2 }, () => {
  for (const name of sampled(stops)) {
    const { prepare, skip } = cases[name];
    test(`${name} keeps the options of a session`, { skip }, async (t) => {
      const project = new OddProject(t);
      const args = await prepare(project, true);
      const restore = project.snapshot();
      assert.notDeepEqual(await printedBy(project, args), []);
      const wrong = [];
      for (const [kinds, ...options] of KEPT_BY) {
        for (const option of options) {
          restore();
          if (option === '--state moved') await project.sh('from=${RUNBOOK_STATE:-.runbook}; mkdir -p "$from"; cp -a "$from" moved');
          wrong.push(...mismatches(await printedBy(project, [...args, ...option.split(' ')]), option, kinds));
        }
      }
      assert.deepEqual(wrong, []);
    });

    for (const [title, options] of [['the options of a start', START_OPTIONS], ['--once-for', [ONCE_FOR]]]) {
      test(`${name} keeps ${title}`, { skip }, async (t) => {
        const project = new OddProject(t);
        project.install('start', `[ "$1 $2" != 'run r.lua' ] || { set -f; set -- "$@" ${options.join(' ')}; }\nexec '${runbook}' "$@"`);
        project.program = project.path('bin/start');
        // A rejected start is repeated with what was typed.
        const commands = (await printedBy(project, await prepare(project, true))).filter(({ kind }) => kind !== 'other commit');
        assert.deepEqual(options.flatMap((option) => mismatches(commands, option, ['run'])), []);
      });
    }
  }
});
