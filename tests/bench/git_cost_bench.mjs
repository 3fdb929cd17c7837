// Measures the time that a Git checkout adds to a short run and to its resume, in units of `git status -uno`.
import assert from 'node:assert/strict';

import { Project, runbook } from '../support/project.mjs';

const SIZES = (process.env.FILES ?? '6000 100000').split(' ').map(Number);
const ROUNDS = Number(process.env.ROUNDS ?? 11);
const FILES_PER_DIRECTORY = 20;
const RECIPE = "recipe { edition = 3 } step('read', function() require('process').run { 'cat', 'd0/f0' } end)";

function projectOf(size, cleanups) {
  const project = new Project({ after: (cleanup) => cleanups.push(cleanup) });
  for (let i = 0; i < size; i++) project.write(`d${Math.floor(i / FILES_PER_DIRECTORY)}/f${i}`, `text ${i}\n`);
  project.write('ok.lua', RECIPE);
  project.write('fails.lua', `${RECIPE} step('fail', function() require('process').run { 'false', idempotent = true } end)`);
  return project;
}

/** Returns milliseconds. Bash measures them, because Node.js takes several to start a process. */
async function timed(project, expected, ...argv) {
  const { code, output } = await project.start('bash', '-c', 'TIMEFORMAT="%3R %3U %3S"; time "$@" 2>&1', 'bash', ...argv).ended;
  assert.equal(code, expected, output);
  const [elapsed, user, system] = /^([\d.]+) ([\d.]+) ([\d.]+)$/m.exec(output).slice(1).map((seconds) => seconds * 1000);
  return { elapsed, CPU: user + system };
}

async function sessions(project) {
  await project.sh('rm -rf .runbook');
  await project.exits(1, 'run', 'fails.lua');
  return { resume: await timed(project, 1, runbook, 'resume'), run: await timed(project, 0, runbook, 'run', 'ok.lua') };
}

for (const size of SIZES) {
  const cleanups = [];
  const [checkout, plain] = [projectOf(size, cleanups), projectOf(1, cleanups)];
  await checkout.sh('git init -q; git add -A; git -c gc.auto=0 -c user.name=a -c user.email=a@b commit -qm all; git gc -q; sleep 1; git status -s');
  const rounds = [];
  while (rounds.length < ROUNDS) {
    rounds.push({ inside: await sessions(checkout), outside: await sessions(plain), status: await timed(checkout, 0, 'git', 'status', '-uno') });
  }
  for (const clock of ['elapsed', 'CPU']) {
    const median = (select) => rounds.map((round) => select(round)[clock]).sort((left, right) => left - right)[Math.floor(ROUNDS / 2)];
    const unit = median((round) => round.status);
    console.log(`${size} files, ${clock} time: git status -uno takes ${unit.toFixed(0)} ms`);
    for (const [name, goal] of [['run', 3], ['resume', 5]]) {
      const [inside, outside] = ['inside', 'outside'].map((place) => median((round) => round[place][name]));
      console.log(`  ${name}: ${inside.toFixed(0)} ms, ${outside.toFixed(0)} ms outside Git; ratio ${((inside - outside) / unit).toFixed(1)} (goal: ${goal})`);
    }
  }
  for (const cleanup of cleanups) await cleanup();
}
