// Takes a generated recipe through its faults, with an operator who resumes it and runs a suggested command for every question.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

import { INITIAL_FILES, recipeText } from './generator.mjs';
import { filesUnder, session, suggestions } from './session.mjs';

const COMMAND = readFileSync(new URL('command.sh', import.meta.url));
const KUBECTL = readFileSync(new URL('kubectl.sh', import.meta.url));
const MAX_SESSIONS = 100;

function arm(project, faults) {
  const points = {};
  for (const { kind, at, passes } of faults) {
    if (at.startsWith('point')) points[at] = passes;
    else if (project.read(`faults/${at}`) === '') project.write(`faults/${at}`, `${kind} ${passes}\n`);
  }
  project.write('faults/points', JSON.stringify(points));
}

/** Removes the faults that a session has injected from `pending`, and returns them. */
function takeInjected(project, pending, { events }) {
  const points = new Set(JSON.stringify(events).match(/(?<=injected at )point\d+/g));
  const places = [...points, ...project.lines('injected')];
  project.write('injected', '');
  return places.flatMap((place) => {
    const index = pending.findIndex(({ at }) => at === place);
    return index < 0 ? [] : pending.splice(index, 1);
  });
}

async function markInterruptedCall(project, step) {
  // A kill in a later read can also leave a call open, if its end has not been committed yet.
  const outcome = project.read('unapplied') === '' ? 'call-done' : 'not-done';
  await project.exits(0, 'mark', '@last', step, outcome, '--reason', 'checked');
}

/** Follows the first suggestion that matches. Returns the flags of the next resume, or null after `cancel`. */
async function takeFirstSuggestion(project, { report }, pattern = /./) {
  // The marks of an interrupted call precede the answer that needs one of them.
  const offered = suggestions(report).filter((line) => !(line.startsWith('mark ') && /marks the interrupted call/i.test(report)));
  const [command, run, ...flags] = offered.find((line) => pattern.test(line)).trim().split(' ');
  if (command === 'resume') return flags;
  if (command === 'rewind' && /after you mark the interrupted call/i.test(report)) {
    await markInterruptedCall(project, /unknown +\S+ in (\S+):/.exec(report)[1]);
  }
  await project.exits(0, command, run, ...flags, ...(command === 'rewind' ? ['--yes'] : []));
  return command === 'cancel' ? null : [];
}

/** The operator's reaction to a session's end: the flags of the next resume, or null if nothing can help. */
async function react(project, plan, ended, wasInjected) {
  // Only the operator knows whether the reaction to a failure was a rollback.
  if (ended.conflict === 'rollback') return takeFirstSuggestion(project, ended, plan.rollsBack ? /^rewind|--rerun/ : /--reuse/);
  if (plan.takesFirst && (ended.conflict || [1, 12].includes(ended.code))) return takeFirstSuggestion(project, ended);
  if (ended.conflict) {
    // Every suggestion begins with the earlier answers, so a --reuse that precedes another answer is not the choice.
    const reuse = /runbook resume \S+ ([^#\n]*--reuse \S+)(?!\S| --(?:repeat|rerun|new) )/;
    const answer = plan.failsCheck ? /runbook resume \S+ ([^#\n]*--(?:repeat|new) \S+)/ : reuse;
    return answer.exec(ended.report)?.[1].split(' ') ?? null;
  }
  if (plan.startsOver && ended.code === 1 && ended.rollbacks.length > 0) {
    const rewound = await project.runbook('rewind', '@last', '--to', ended.rollbacks.at(-1).restart, '--yes');
    assert.equal(rewound.code, 0, rewound.output);
  }
  if (ended.code === 10) return ['--approve', ended.events.findLast(({ kind }) => kind === 'gate').step];
  if (ended.code === 11 && /was interrupted in/.test(ended.error.message)) {
    await markInterruptedCall(project, ended.error.path);
    return [];
  }
  return wasInjected && [1, 130, null].includes(ended.code) ? [] : null;
}

/** Returns the `sessions`, the `injected` faults, and the `ending`: the exit code, files, state and results. */
export async function runTrial(project, steps, plan) {
  project.write('a.lua', recipeText(steps, plan));
  project.write('command.sh', COMMAND);
  project.write('bin/kubectl', KUBECTL, 0o755);
  for (const [name, content] of Object.entries(INITIAL_FILES)) project.write(`data/${name}`, content);

  const pending = [...plan.faults];
  const sessions = [];
  const injected = [];
  let args = ['run', 'a.lua'];
  while (sessions.length < MAX_SESSIONS) {
    // One at a time, so that the second fault can come earlier in the step. A retry or rollback needs both within one session.
    arm(project, plan.retry === 'none' && !plan.failsCheck ? pending.slice(0, 1) : pending);
    const ended = await session(project, args);
    // A kill before the first commit, and so before any side effect, leaves no run to resume.
    if (sessions.length === 1 && args[0] === 'resume' && ended.report.includes('RB0104')) {
      args = ['run', 'a.lua'];
      continue;
    }
    const faults = takeInjected(project, pending, ended);
    injected.push(...faults);
    sessions.push({ ...ended, args, faults });
    // A session that finishes an interrupted reaction to a failed step raises that step's recorded error.
    const finishesReaction = plan.failsCheck && sessions.filter(({ code }) => code === 1).length <= injected.length;
    const flags = await react(project, plan, ended, faults.length > 0 || finishesReaction);
    if (flags === null) break;
    const isInAdvance = plan.answersInAdvance && !plan.takesFirst && ended.code === 1;
    args = ['resume', ...(isInAdvance ? ['--reuse', ended.error.path] : flags)];
  }

  const { code, outputs: { reached, results, keys } = {} } = sessions.at(-1);
  const files = Object.fromEntries(filesUnder(project, 'data').map((name) => [name, project.read(name)]));
  const isEndless = sessions.length === MAX_SESSIONS;
  return { sessions, isEndless, injected, reached, hiddenReads: project.lines('hidden_reads'), ending: { code, results, keys, ...files } };
}
