// Four shipped recipes at a terminal: a corrected input file is a question, and a kill is not.
// Needs `sh tests/real/setup.sh hardhat`. RUNBOOK_KILLS sets the number of kills per recipe, and RUNBOOK_SEED their places.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { anvil, freePort } from '../fakes/coophive/programs.mjs';
import { start } from '../support/processes.mjs';
import { cache, Project, runbook, top } from '../support/project.mjs';
import { PtyRun } from '../support/pty_run.mjs';
import { Random, seed } from '../support/random.mjs';
import { killCount } from '../support/share.mjs';
import { DEPLOYER, parameters, Project as CribProject } from './crib/project.mjs';

const KILLED = 137;
const command = (name, values) => ['run', join(top, 'recipes', name), ...parameters(values)];
const CONTRACTS = command('crib/01_deploy_contracts', {
  node_list: 'nodes.txt',
  ocr3_bytecode_file: join(top, 'tests/support/contracts/artifacts/OCR3Capability.bin'),
  forwarder_bytecode_file: join(top, 'tests/support/contracts/artifacts/KeystoneForwarder.bin'),
});
const withCrib = (work) => CribProject.with({}, work);

async function coophiveCheckout(t) {
  const project = new Project(t, { HARDHAT_DISABLE_TELEMETRY_PROMPT: 'true' });
  cpSync(join(top, 'examples/demo/coophive/checkout'), project.path('coophive'), { recursive: true });
  symlinkSync(join(cache, 'hardhat/node_modules'), project.path('coophive/hardhat/node_modules'));
  cpSync(join(top, 'recipes/coophive/lib'), project.path('setup/lib'), { recursive: true });
  project.write('setup/env.lua', "step('write', function() require('fs').write('coophive/.env', require('accounts').of_development()) end)");
  await project.exits(0, 'run', 'setup/env.lua');
  await project.sh('git init -q; git add coophive/hardhat; git -c user.name=a -c user.email=a@example.com commit -qm first');
  return project;
}

/** Serves the mocks of the demo, without its failing switch. They log the side effects. */
async function bitteWithMocks(t) {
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

// Each function calls `work` with a new site:
//   options   `cwd` and `env`
//   start     the arguments of `run`
//   flags     those that every session needs
//   steps     about how many steps the run has
//   input     a `file` that the steps up to `until` use, and its `correction`
//   check     asserts that each side effect has happened once
const RECIPES = {
  'crib/01_deploy_contracts': (t, work) => withCrib((project) => work({
    options: project.options,
    start: CONTRACTS,
    steps: 20,
    input: { file: 'ocr_config.json', until: 'set the OCR3 configuration', correction: (text) => text.replace(/("DeltaGraceMillis": *)\d+/, '$1123') },
    check: async () => assert.equal(await project.transactionCount(), 8, '2 contracts, 2 configurations and 4 payments'),
  })),

  'crib/04_delete_ocr3_jobs': (t, work) => withCrib(async (project) => {
    await project.run(0, ...CONTRACTS);
    await project.run(0, ...command('crib/02_deploy_jobspecs', { node_list: 'nodes.txt', consensus_timeout: '1s' }));
    await work({
      options: project.options,
      start: command('crib/04_delete_ocr3_jobs', { node_list: 'nodes.txt' }),
      steps: 10,
      input: {
        file: 'artefacts/deployed_contracts.json',
        until: 'delete jobs',
        correction: (text) => JSON.stringify({ ...JSON.parse(text), ocrContract: DEPLOYER }),
      },
      async check() {
        const { nodes } = await project.sideEffects();
        assert.deepEqual(nodes.map(({ jobs, writes }) => [jobs, writes.jobs_deleted]), Array(5).fill([0, 1]));
      },
    });
  }),

  async 'coophive/boot'(t, work) {
    const project = await coophiveCheckout(t);
    const port = await freePort();
    const url = `http://127.0.0.1:${port}`;
    await project.serve([anvil(), '--port', String(port), '--chain-id', '1337'], ({ stdout }) => stdout.includes('Listening'));
    await work({
      options: { cwd: project.root, env: project.env },
      start: command('coophive/boot', { coophive: 'coophive', node: 'running', rpc_url: url }),
      steps: 20,
      input: { file: 'coophive/hardhat/deploy/001_token.ts', until: 'deploy the contracts', correction: (text) => `${text}// corrected\n` },
      async check() {
        const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'eth_getTransactionCount', params: [DEPLOYER, 'pending'] });
        const { result } = await (await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).json();
        assert.equal(Number(result), 26, '20 for the contracts, and 6 token payments');
      },
    });
  },

  async 'bitte/bootstrap'(t, work) {
    const project = await bitteWithMocks(t);
    const workspaces = ['network', 'core', 'consul', 'clients'];
    await work({
      options: { cwd: project.root, env: project.env },
      start: [...command('bitte/bootstrap', {}), '-P', 'cluster.json'],
      flags: ['--mocks', ...['the repository', ...workspaces].flatMap((name) => ['--approve', `approve ${name}`])],
      steps: 100,
      input: { file: 'infra-ops/secrets/ca.pem', until: 'commit the repository', correction: (text) => `${text}\n` },
      check() {
        const applies = project.lines('side-effects.log').filter((line) => line.startsWith('terraform apply'));
        assert.deepEqual(applies, workspaces.map((name) => `terraform apply ${name}`));
      },
    });
  },
};

function openTerminal(t, args, options) {
  const terminal = new PtyRun(args, options);
  t.after(() => terminal.close());
  return terminal;
}

/** Runs a session that must ask nothing, and kills it once this many steps have started. Returns whether the kill was in time. */
async function session(t, { options, flags = [] }, args, steps = Infinity) {
  const terminal = openTerminal(t, [...args, ...flags], options);
  await terminal.waits((output) => output.match(/^\S+ running /gm)?.length >= steps);
  if (!terminal.process.hasEnded) terminal.kill();
  const code = await terminal.exitCode();
  assert.ok(!terminal.hasAsked && [0, KILLED].includes(code), terminal.output);
  const { stdout } = await start([runbook, 'status', '--output', 'json'], options).ended;
  return code === KILLED && JSON.parse(stdout).state !== 'ok';
}

for (const [name, withSite] of Object.entries(RECIPES)) {
  test(`${name} asks about a corrected input file`, (t) => withSite(t, async (site) => {
    const { options, flags = [], input: { file, until, correction } } = site;
    await session(t, site, [...site.start, '--until', until]);
    const path = join(options.cwd, file);
    writeFileSync(path, correction(readFileSync(path, 'utf8')));
    const terminal = openTerminal(t, ['resume', ...flags], options);
    await terminal.waits((output) => /^\S+ running /m.test(output));
    assert.ok(terminal.hasAsked, terminal.output);
    assert.match(terminal.output, new RegExp(`${file} has changed`));
    terminal.decline();
    assert.equal(await terminal.exitCode(), 11, terminal.output);
    assert.doesNotMatch(terminal.output, /^\S+ running /m);
  }));

  test(`${name} asks nothing after a kill`, async (t) => {
    const random = new Random(seed, name);
    const kills = killCount(5);
    // A run can end before all its kills. Another then gets the rest.
    for (let left = kills, runs = 1; left > 0; runs++) {
      assert.ok(runs <= 2 * kills, 'the runs end before they can be killed');
      await withSite(t, async (site) => {
        const nextKill = () => (left > 0 ? 1 + random.below(Math.ceil(site.steps / kills)) : Infinity);
        for (let args = site.start; await session(t, site, args, nextKill()); args = ['resume']) left--;
        await site.check();
      });
    }
  });
}
