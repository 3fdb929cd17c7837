// Plays incidents as an operator who answers truthfully, and judges the result. README.md describes the fields of an incident.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { releasedProgram } from '../../../support/released.mjs';
import { testIn } from '../../../support/resume_place.mjs';
import { FORMS, recipeSource } from './recipe.mjs';
import { Site } from './site.mjs';

const FIRST_PROGRAM = process.env.RUNBOOK_FIRST_SESSION === 'released' ? releasedProgram : process.env.RUNBOOK_FIRST_SESSION;

const ACTING_COMMAND = /^ *((?:git tag -d .* && )?runbook (?:resume|run|approve|mark|skip|rewind|cancel) .*)$/gm;
const PLACEHOLDER = /--ANSWER ((?:'[^']*'|\\.|[^\s'\\])+)/g;
const WAITS_FOR_APPROVAL = 10;

async function runFirstSession(site, { before = ':', down, args = '', firstExit = 1 }) {
  await site.prepare(`git init -q -b main --template=; commit; ${before}; ${down ? `: >servers/down-${down}` : ''}`);
  const { code } = await site.type(`echo $$ >~/pid; exec '${FIRST_PROGRAM ?? 'runbook'}' run r.lua ${args}`);
  assert.ok([firstExit].flat().includes(code), `the set-up failed: the first session must exit with ${firstExit}${site.transcript}`);
  await sleep(30); // The clock of file times is coarse.
}

function mustKeep({ steps, isHarmless, keep = [], redo }, name) {
  return name !== redo && (isHarmless || keep.includes(name) || steps.some((step) => step.name === name && step.mustKeep));
}

/** Checks the form of a plan's question, and returns its command with the true answers. */
async function answerPlan(site, incident, screen, commands) {
  assert.equal(screen.code, incident.stopExit ?? 11, `the stop has another exit code${site.transcript}`);
  assert.equal(commands.length, 1, `only one printed command may act${site.transcript}`);
  assert.equal((await site.type(commands[0])).code, 2, `a placeholder must be rejected${site.transcript}`);
  const answered = commands[0].replace(PLACEHOLDER, (_, word) => {
    const name = word.replace(/'([^']*)'|\\(.)/g, '$1$2');
    return `${mustKeep(incident, name) ? '--reuse' : '--rerun'} ${word}`;
  });
  const deleteTag = incident.redo && /git tag -d [\w.-]*\w/.exec(screen.output);
  return deleteTag ? `${deleteTag[0]} && ${answered}` : answered;
}

function answerAsPrinted(flag, screen) {
  return new RegExp(`with (${flag}(?: --\\S+)*) to`).exec(screen.output)[1];
}

/** Returns the kind of a stop, and the command with which the operator reacts to it. */
async function react(site, incident, screen) {
  const commands = [...screen.output.matchAll(ACTING_COMMAND)].map((match) => match[1]);
  const [first = ''] = commands;
  if (/^runbook resume .*--ANSWER/.test(first)) return ['asks', await answerPlan(site, incident, screen, commands)];
  if (incident.repair) return ['repaired', incident.repair.replace('@RUN', /run=(\S+)/.exec(site.transcript)[1])];
  if (incident.answer === 'resume' && first.includes('--ANSWER')) {
    assert.doesNotMatch(screen.output, /--continue/, `with other parameters, --continue would also start a new run${site.transcript}`);
    return ['asks', commands[1]];
  }
  if (first.includes('--ANSWER')) return ['asks', first.replace('--ANSWER', answerAsPrinted(incident.answer, screen))];
  assert.ok(first, `the stop offers no command${site.transcript}`);
  return ['advised', first];
}

/** An earlier version has no reliable record of a failed script's progress, so the operator confirms its repetition. */
async function continueWith(site, command) {
  const screen = await site.type(command);
  const repeat = FIRST_PROGRAM && /^RB1234 [^]*?^ *(runbook resume .*--repeat .*)$/m.exec(screen.output);
  return repeat ? site.type(repeat[1]) : screen;
}

/** Continues after the change. Returns the outcome, and whether the last command has succeeded. */
async function operate(site, incident) {
  let outcome = 'silent';
  let screen = await continueWith(site, incident.command ?? 'runbook resume');
  if (screen.code === WAITS_FOR_APPROVAL) {
    outcome = 'approval';
  } else if (screen.code !== 0) {
    const [stop, command] = await react(site, incident, screen);
    outcome = stop;
    screen = await continueWith(site, command);
  }
  if (screen.code === WAITS_FOR_APPROVAL) {
    site.write('servers/approved-again', '');
    screen = await continueWith(site, 'runbook resume --approve go');
  }
  return { outcome, hasSucceeded: screen.code === 0 };
}

/** Reads only the servers, never runbook's records. */
async function judge(site, { right, intact }, hasSucceeded) {
  const demand = (holds, fault) => assert.ok(holds, `wrong result: ${fault}${site.transcript}`);
  const sideEffects = site.lines('servers/once');
  demand(new Set(sideEffects).size === sideEffects.length, `a side effect was repeated: ${sideEffects}`);
  demand(!site.read('servers/backup').includes('migrated'), 'the backup was overwritten');
  if (intact) demand(await site.holds(intact), `this must always hold: ${intact}`);
  if (hasSucceeded) demand(await site.holds(right), `this must hold after exit code 0: ${right}`);
}

async function play(t, incident, form, expected) {
  const site = new Site(t, { ...incident.files, 'r.lua': recipeSource(incident, form) }, incident.variables);
  await runFirstSession(site, incident);
  await site.prepare(`rm -f servers/down-*; ${incident.change ?? ''}`);
  Object.assign(site.env, incident.newVariables);
  const { outcome, hasSucceeded } = await operate(site, incident);
  await judge(site, incident, hasSucceeded);
  assert.ok(hasSucceeded, `the run is still unfinished${site.transcript}`);
  // An earlier version has recorded less evidence, so its run may need a question.
  const allowed = FIRST_PROGRAM && ['silent', 'approval'].includes(expected) ? [expected, 'asks', 'approval'] : expected.split('|');
  assert.ok(allowed.includes(outcome), `the outcome is "${outcome}" instead of "${expected}"${site.transcript}`);
}

/** Declares a test for each form of each incident. */
export function playAll(incidents) {
  for (const [name, incident] of Object.entries(incidents)) {
    const outcomes = incident.outcomes.split(' ');
    assert.equal(outcomes.length, FORMS.length, name);
    for (const [index, form] of FORMS.entries()) {
      if (outcomes[index] === '-' || (FIRST_PROGRAM && form === 'on_change')) continue;
      testIn(incident.places ?? [], `${name} (${form})`, (t) => play(t, incident, form, outcomes[index]));
    }
  }
}
