// Resumes 01, 02 and 04 on anvil and fake Chainlink nodes. RUNBOOK_KILLS sets the number of kills per recipe.
import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';

import { applying } from '../../support/advice.mjs';
import { runbook, top } from '../../support/paths.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { killPoints } from '../upgrade.mjs';
import { parameters, Project } from './project.mjs';

const command = (name, values) => ['run', join(top, 'recipes/crib', name), ...parameters({ node_list: 'nodes.txt', ...values })];
const CONTRACTS = command('01_deploy_contracts', {
  ocr3_bytecode_file: join(top, 'tests/support/contracts/artifacts/OCR3Capability.bin'),
  forwarder_bytecode_file: join(top, 'tests/support/contracts/artifacts/KeystoneForwarder.bin'),
});
const JOBS = command('02_deploy_jobspecs', { consensus_timeout: '1s' });
const DELETE = command('04_delete_ocr3_jobs');
const inProject = (work) => Project.with({}, work);

/** Runs the plan that a stop has printed, with --rerun for each undecided step. */
async function applyCorrection(project, stop, expected) {
  const { code, output } = await project.start('sh', '-c', applying(stop.output).replace('runbook', `'${runbook}'`)).ended;
  assert.equal(code, expected, stop.output + output);
}

/** Kills the run at the event `killAt`, and resumes it without input unless it has already ended. */
async function runAndKill(project, args, killAt = Infinity) {
  const { child, ended } = project.start(runbook, ...args, '--output', 'json');
  const events = [];
  for await (const line of createInterface({ input: child.stdout })) {
    if (child.killed) continue;
    events.push(JSON.parse(line));
    if (events.at(-1).seq >= killAt) child.kill('SIGKILL');
  }
  const { code, signal, stderr } = await ended;
  assert.ok(code === 0 || signal === 'SIGKILL', stderr);
  const isResumed = JSON.parse((await project.run(0, 'status', events[0].run, '--output', 'json')).stdout).state !== 'ok';
  if (isResumed) await project.run(0, 'resume');
  return { events, isResumed, effects: await project.sideEffects() };
}

test('killed runs resume without a question, and have the same side effects', async (t) => {
  const recipes = Object.entries({ '01': CONTRACTS, '02': JOBS, '04': DELETE }).map(([name, args]) => ({ name, args, resumes: 0 }));
  await inProject(async (project) => {
    for (const recipe of recipes) {
      const { events, effects } = await runAndKill(project, recipe.args);
      Object.assign(recipe, { effects, points: killPoints(t, recipe.name, events) });
    }
  });
  for (const round of recipes[0].points.keys()) {
    await inProject(async (project) => {
      for (const recipe of recipes) {
        const { isResumed, effects } = await runAndKill(project, recipe.args, recipe.points[round]);
        assert.deepEqual(effects, recipe.effects, `${recipe.name}, killed at event ${recipe.points[round]}`);
        recipe.resumes += Number(isResumed);
      }
    });
  }
  for (const { name, resumes } of recipes) t.diagnostic(`${name}: ${resumes} interrupted runs resumed`);
});

test('a configuration that is corrected after setConfig stops the resume, and the suggested command sends it', () => inProject(async (project) => {
  const correct = readFileSync(join(project.cwd, 'ocr_config.json'), 'utf8');
  project.write('ocr_config.json', correct.replace('"DeltaGraceMillis": 400', '"DeltaGraceMillis": 40'));
  await project.run(0, ...CONTRACTS, '--until', 'set the OCR3 configuration');
  project.write('ocr_config.json', correct);
  await applyCorrection(project, await project.run(11, 'resume'), 0);
  assert.match((await project.run(0, ...CONTRACTS)).output, /nothing to do/);
  assert.equal(await project.transactionCount(), 9, '2 contracts, 3 configurations and 4 payments');
}));

test('a configuration that is corrected during a pending setConfig is sent after it', () => inProject(async (project) => {
  await project.run(0, ...CONTRACTS, '--until', 'compare the OCR3 configuration');
  await project.rpc('evm_setAutomine', false);
  const killed = project.start(runbook, 'resume');
  await waitUntil(async () => (await project.transactionCount()) === 3, { process: killed, seconds: 600 });
  killed.child.kill('SIGKILL');
  await killed.ended;
  await project.rpc('evm_mine');
  await project.rpc('evm_setAutomine', true);
  project.write('ocr_config.json', readFileSync(join(project.cwd, 'ocr_config.json'), 'utf8').replace(': 400,', ': 40,'));
  const stop = await project.run(11, 'resume');
  assert.match(stop.output, /ocr_config\.json has changed/);
  await applyCorrection(project, stop, 11); // the first transaction was mined
  await project.run(0, 'resume', '--new', 'set the OCR3 configuration');
  assert.match((await project.run(0, ...CONTRACTS)).output, /nothing to do/);
  assert.equal(await project.transactionCount(), 9, '2 contracts, 3 configurations and 4 payments');
}));

test('a corrected template stops the resume, and the answer that repeats the steps gives it to every node', () => inProject(async (project) => {
  cpSync(join(top, 'recipes/crib/templates/seed'), join(project.cwd, 'own'), { recursive: true });
  await project.run(0, ...CONTRACTS);
  await project.withoutNode(2, () => project.run(1, ...JOBS, '-p', 'templates=own'));
  project.write('own/oracle.toml', readFileSync(join(project.cwd, 'own/oracle.toml'), 'utf8').replace('"Keystone"', '"Mine"'));
  await applyCorrection(project, await project.run(11, 'resume'), 0);
  for (const index of [1, 2, 3, 4]) {
    const { jobs } = await project.nodeState(index);
    assert.deepEqual(jobs.map((job) => JSON.stringify(job).includes('Mine')), [true], `node ${index}`);
  }
}));

test('04 fails if its jobs were created again, and the command in its hint deletes them', () => inProject(async (project) => {
  await project.run(0, ...CONTRACTS);
  await project.run(0, ...DELETE, '--until', 'delete jobs');
  await project.run(0, ...JOBS, '--state', 'colleague');
  assert.match((await project.run(1, 'resume')).output, /runbook resume \S+ --rerun 'delete jobs'/);
  await project.run(0, 'resume', '--rerun', 'delete jobs');
  assert.deepEqual((await project.sideEffects()).nodes.map((node) => node.jobs), [0, 0, 0, 0, 0]);
}));

test('another fund_to outdates only the steps that have read it', () => inProject(async (project) => {
  await project.start(runbook, ...CONTRACTS, '--until', 'configure the forwarder').ended;
  const { output } = await project.run(12, 'resume', '-p', 'fund_to=0.07 ether');
  assert.match(output, /fund_to was \d+ when the run was started, but is now 70000000000000000\b/);
  assert.match(output, /check the balance/);
  assert.doesNotMatch(output, /old value: .*"(deploy|configure|compare|set|read) |has changed since/);
  const resumed = await project.run(0, 'resume', '-p', 'fund_to=0.07 ether', '--may-change', 'fund_to');
  assert.doesNotMatch(resumed.output, /has changed since "(?!check the balance)/);
}));
