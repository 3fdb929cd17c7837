// Measures the cost of observing reads in Git checkouts of several sizes, against the program in BASELINE.
import assert from 'node:assert/strict';

import { Project, runbook } from '../support/project.mjs';

const { BASELINE } = process.env;
assert.ok(BASELINE, 'set BASELINE to a program of 38e9010f with the default build type');
const SIZES = (process.env.FILES ?? '500 10000 100000').split(' ').map(Number);
const FILES_PER_DIRECTORY = 20;

const commands = (count) => `for i = 1, ${count} do step('s' .. i, function() require('process').run { 'cat', 'd0/f0' } end) end`;
const CHECK = "step('check', function() assert(require('fs').exists 'online') end)";
const READS = `step('read', function()
  for i = 0, 1999 do require('fs').read(('d%d/f%d'):format(i / ${FILES_PER_DIRECTORY}, i)) end
end) ${CHECK}`;

async function checkoutOf(size, cleanups) {
  const project = new Project({ after: (cleanup) => cleanups.push(cleanup) });
  for (let i = 0; i < size; i++) project.write(`d${Math.floor(i / FILES_PER_DIRECTORY)}/f${i}`, `text ${i}\n`);
  await project.sh('git init -q; git add -A; git -c gc.auto=0 -c user.name=a -c user.email=a@b commit -qm all; sleep 1; git status -s; sync');
  return project;
}

/** Returns the elapsed milliseconds, the CPU seconds and the peak megabytes. */
async function timed(project, expected, ...argv) {
  const start = performance.now();
  const { code, output } = await project.start('/usr/bin/time', '-f', '%U %S %M', ...argv, '--output', 'quiet').ended;
  const ms = performance.now() - start;
  assert.equal(code, expected, output);
  const [user, system, kilobytes] = output.trim().split('\n').at(-1).split(' ').map(Number);
  return { ms, cpu: user + system, mb: kilobytes / 1024 };
}

const median = (values) => values.sort((left, right) => left - right)[Math.floor(values.length / 2)];

async function compare(project, label, rounds, work) {
  const programs = [['present', runbook], ['baseline', BASELINE]];
  const results = [];
  while (results.length < rounds) {
    const round = {};
    for (const [name, program] of programs.reverse()) {
      await project.sh('rm -rf .runbook online; sleep 0.05');
      round[name] = await work(program);
    }
    results.push(round);
  }
  const summary = (name) => {
    const [ms, cpu, mb] = ['ms', 'cpu', 'mb'].map((figure) => median(results.map((round) => round[name][figure])));
    return `${ms.toFixed(1)} ms, ${cpu.toFixed(2)} CPU s, ${mb.toFixed(0)} MB`;
  };
  const ratio = median(results.map((round) => round.present.ms / round.baseline.ms));
  console.log(`${label}: ${summary('present')}; baseline ${summary('baseline')}; ratio ${ratio.toFixed(2)}`);
}

for (const size of SIZES) {
  const cleanups = [];
  const project = await checkoutOf(size, cleanups);
  const run = (code) => (program) => timed(project, code, program, 'run', 'r.lua');
  const resume = async (program) => {
    await run(1)(program);
    project.write('online', '');
    return timed(project, 0, program, 'resume');
  };
  const rounds = 5;
  for (const header of ['', 'edition = 2']) {
    const label = `${size} files, { ${header} }`;
    project.write('r.lua', `recipe { ${header} } ${commands(1)}`);
    await compare(project, `${label}, one command`, size > 1000 ? rounds : 41, run(0));
    project.write('r.lua', `recipe { ${header} } ${commands(1000)}`);
    await compare(project, `${label}, 1,000 commands`, rounds, run(0));
  }
  project.write('r.lua', `recipe { edition = 2 } ${commands(1)} ${CHECK}`);
  await compare(project, `${size} files, resume after one command`, rounds, resume);
  if (size === 10_000) {
    project.write('r.lua', `recipe { edition = 2 } ${READS}`);
    await compare(project, `${size} files, 2,000 reads`, rounds, run(1));
    await compare(project, `${size} files, their resume`, rounds, resume);
  }
  for (const cleanup of cleanups) await cleanup();
}
