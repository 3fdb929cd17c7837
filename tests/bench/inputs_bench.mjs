// Compares a run whose steps all read the same file, and its resume, with the program in BASELINE.
import assert from 'node:assert/strict';

import { Project, runbook } from '../support/project.mjs';

const ROUNDS = Number(process.env.ROUNDS ?? 11);
const STEPS = Number(process.env.STEPS ?? 10_000);
const GOAL = 1.1;
const { BASELINE } = process.env;
assert.ok(BASELINE, 'set BASELINE to a program of 38e9010f with the default build type');

const RECIPE = `local fs = require 'fs'
for index = 1, ${STEPS} do step('read ' .. index, function() return #fs.read 'app.conf' end) end
step('last', function() assert(fs.exists 'online') end)`;

async function milliseconds(project, expected, ...argv) {
  const start = performance.now();
  const { code, output } = await project.start(...argv, '--output', 'quiet').ended;
  assert.equal(code, expected, output);
  return performance.now() - start;
}

async function measure(program) {
  let remove;
  const project = new Project({ after: (cleanup) => (remove = cleanup) });
  try {
    project.write('r.lua', RECIPE);
    project.write('app.conf', 'port=80\n');
    const run = await milliseconds(project, 1, program, 'run', 'r.lua');
    project.write('online', '');
    return { run, resume: await milliseconds(project, 0, program, 'resume') };
  } finally {
    await remove();
  }
}

const programs = [['present', runbook], ['baseline', BASELINE]];
const rounds = [];
while (rounds.length < ROUNDS) {
  const round = {};
  for (const [name, program] of programs.reverse()) round[name] = await measure(program);
  rounds.push(round);
}

const median = (valueOf) => rounds.map(valueOf).sort((left, right) => left - right)[Math.floor(ROUNDS / 2)];
for (const part of ['run', 'resume']) {
  const [present, baseline] = ['present', 'baseline'].map((name) => median((round) => round[name][part]).toFixed(0));
  const ratio = median((round) => round.present[part] / round.baseline[part]);
  const verdict = ratio <= GOAL ? 'reached' : 'MISSED';
  console.log(`${part} of ${STEPS} steps: ${present} ms, baseline ${baseline} ms, ratio ${ratio.toFixed(2)} (goal ${GOAL}: ${verdict})`);
}
