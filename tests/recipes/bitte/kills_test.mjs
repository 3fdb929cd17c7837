// Kills bitte/bootstrap in each of its steps. It runs against the mocks of the demo, which log the side effects.
import { strict as assert } from 'node:assert';
import { cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';

import { start } from '../../support/processes.mjs';
import { Project, runbook, top } from '../../support/project.mjs';

const WORKSPACES = ['network', 'core', 'consul', 'clients'];
const RUN = ['run', join(top, 'recipes/bitte/bootstrap.lua'), '-P', 'cluster.json'];
const FLAGS = ['--mocks', '--output', 'json', ...['the repository', ...WORKSPACES].flatMap((name) => ['--approve', `approve ${name}`])];

/// A project with a mock server, without the demo's failing switch.
async function mockedProject(t) {
  const [project, server] = [new Project(t, { TFE_TOKEN: 'mock-terraform-cloud-token' }), new Project(t)];
  cpSync(join(top, 'examples/demo/bitte/lib'), server.path('lib'), { recursive: true });
  cpSync(join(top, 'recipes/bitte/lib/skeleton.lua'), server.path('lib/skeleton.lua'));
  server.write('lib/scenario.lua', server.read('lib/scenario.lua').replace("machine == 'core-2'", 'false'));
  server.write('mocks_test.lua', `local test, project = require 'test', '${project.root}'
    test('mock server', function() test.serve(project, require('scenario').prepare(project)) end)`);
  mkdirSync(project.path('.runbook'));
  await server.serve([runbook, 'test', 'mocks_test.lua'], () => project.exists('.runbook/mocks'));
  return project;
}

/// Runs a session, which must succeed unless it is killed when the step `killAt` starts. Returns the steps that started.
async function session(project, args, killAt) {
  const { child, ended } = start([runbook, ...args, ...FLAGS], { cwd: project.root, env: project.env });
  const steps = [];
  for await (const line of createInterface({ input: child.stdout })) {
    const event = line.endsWith('}') ? JSON.parse(line) : {}; // the kill can cut a line short
    if (event.type !== 'step.started') continue;
    steps.push(event.step);
    if (event.step === killAt) child.kill('SIGKILL');
  }
  const { code, signal, output } = await ended;
  assert.ok(code === 0 || signal === 'SIGKILL', `${args.join(' ')}: ${output.slice(-3000)}`);
  return steps;
}

test('a kill in any step causes no question, and repeats no change', async (t) => {
  const whole = await mockedProject(t);
  const steps = await session(whole, RUN);
  const project = await mockedProject(t);
  let command = RUN;
  for (const step of steps.slice(0, steps.indexOf('wait for a healthy cluster') + 1)) {
    // --until keeps a late kill from passing the next step. It must know every name that the recipe's source shows.
    const isNested = step.includes('/');
    await session(project, [...command, '--until', step, ...(isNested ? ['--allow-unknown-step'] : [])], step);
    command = ['resume', '@last'];
  }
  await session(project, [...command, '--until', '/']);

  // A switch is idempotent, and is repeated if the kill came before its end was recorded on the machine.
  const changes = (site) => site.lines('side-effects.log').filter((line) => !line.startsWith('switch'));
  assert.deepEqual(changes(project), changes(whole));
  assert.equal(changes(project).length, WORKSPACES.length + 1);
  for (const name of ['ca.json', 'cert.json', 'nix-public-key-file'])
    assert.equal(project.read(`infra-ops/encrypted/${name}`), whole.read(`infra-ops/encrypted/${name}`));
});
