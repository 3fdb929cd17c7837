// Measures the time that a Git checkout adds to a short run and to its resume, in units of `git status -uno`.
import assert from 'node:assert/strict';

import { Project, runbook } from '../support/project.mjs';
import { median, printTable, yesOrNo } from './report.mjs';

const FILES = Number(process.env.FILES ?? 6000);
const ROUNDS = Number(process.env.ROUNDS ?? 11);
const FILES_PER_DIRECTORY = 20;
const RECIPE = "step('read', function() require('process').run { 'cat', 'd0/f0' } end)";

function projectOf(size, cleanups) {
  const project = new Project({ after: (cleanup) => cleanups.push(cleanup) });
  for (let i = 0; i < size; i++) project.write(`d${Math.floor(i / FILES_PER_DIRECTORY)}/f${i}`, `text ${i}\n`);
  project.write('ok.lua', RECIPE);
  project.write('fails.lua', `${RECIPE} step('fail', function() require('process').run { 'false', idempotent = true } end)`);
  return project;
}

/** Returns milliseconds. Bash measures them, because Node.js takes several to start a process. */
async function timed(project, expected, ...argv) {
  const { code, output } = await project.start('bash', '-c', 'TIMEFORMAT="%3R"; time "$@" 2>&1', 'bash', ...argv).ended;
  assert.equal(code, expected, output);
  return output.trim().split('\n').at(-1) * 1000;
}

async function sessions(project) {
  await project.sh('rm -rf .runbook');
  await project.exits(1, 'run', 'fails.lua');
  return { resume: await timed(project, 1, runbook, 'resume'), run: await timed(project, 0, runbook, 'run', 'ok.lua') };
}

const cleanups = [];
try {
  const [checkout, plain] = [projectOf(FILES, cleanups), projectOf(1, cleanups)];
  await checkout.sh('git init -q; git add -A; git -c gc.auto=0 -c user.name=a -c user.email=a@b commit -qm all; git gc -q; sleep 1; git status -s');
  const rounds = [];
  while (rounds.length < ROUNDS) {
    rounds.push({ inside: await sessions(checkout), outside: await sessions(plain), status: await timed(checkout, 0, 'git', 'status', '-uno') });
  }
  const unit = median(rounds.map(({ status }) => status));
  const rows = [['run', 'A run with one command', 3], ['resume', 'A resume that fails again', 5]].map(([name, title, goal]) => {
    const [inside, outside] = ['inside', 'outside'].map((place) => median(rounds.map((round) => round[place][name])));
    const added = inside - outside;
    return [title, `${added.toFixed(0)} ms`, (added / unit).toFixed(2), `≤ ${goal}`, yesOrNo(added / unit <= goal)];
  });
  printTable(['Work', 'Added time', 'Ratio', 'Goal', 'Reached'], rows);
} finally {
  for (const cleanup of cleanups) await cleanup();
}
