// The commands of recipes/crib/README.md with real Chainlink nodes and the published contracts. Run it with real_nodes.sh.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';

import { startPostgres } from '../../support/postgres.mjs';
import { cache, runbook, top } from '../../support/paths.mjs';
import { start } from '../../support/processes.mjs';
import { startKubernetes } from './kubernetes.mjs';
import { Project } from './project.mjs';
import { withRealNodes } from './real_nodes.mjs';

const CONTEXT = 'main-stage-cluster-crib';
const STATUS = ['run', 'recipes/crib/status', '-p', `context=${CONTEXT}`];

/// The arguments of the runbook commands in a section of the README.
function commandsOf(heading) {
  const section = readFileSync(join(top, 'recipes/crib/README.md'), 'utf8').split(`\n## ${heading}\n`)[1].split('\n## ')[0];
  return [...section.replaceAll('\\\n', '').matchAll(/^runbook ([^#\n]*)/gm)].map(([, line]) => line.trim().split(/ +/));
}

/// Runs runbook, and kills it at the first event that `killAt` accepts. Returns the last line of JSON.
async function execute(options, args, killAt) {
  const { child, ended } = start([runbook, ...args, '--output', 'json'], { ...options, stdio: ['ignore', 'pipe', 'inherit'] });
  let last;
  for await (const line of createInterface({ input: child.stdout })) {
    if (!child.killed) last = JSON.parse(line);
    if (killAt?.(last)) child.kill('SIGKILL');
  }
  const { code, signal } = await ended;
  assert.deepEqual([code, signal], killAt ? [null, 'SIGKILL'] : [0, null], `${args.join(' ')}: ${JSON.stringify(last)}`);
  return last;
}

/// Calls `work` with the project, the nodes and `run(args, killAt)`, which resumes a killed run and returns the outputs.
async function withCluster(t, contracts, work) {
  const postgres = await startPostgres(t, { init: false, roles: [], settings: { max_connections: 500 } });
  const { env, kubectl } = await startKubernetes(t, { CONTROL_PLANE: 'api' });
  kubectl('config', 'set-context', CONTEXT, '--cluster=test', '--user=admin');
  await Project.with({ nodes: 0, env }, async (project) => {
    const options = { cwd: join(project.cwd, 'keystone'), env: project.env };
    mkdirSync(options.cwd);
    cpSync(join(cache, 'keystone_contracts', contracts), options.cwd, { recursive: true });
    cpSync(join(project.cwd, 'ocr_config.json'), join(options.cwd, 'ocr_config.json'));
    symlinkSync(join(top, 'recipes'), join(options.cwd, 'recipes'));
    project.write('crib/.env', `KEYSTONE_ETH_WS_URL=${project.url.replace('http', 'ws')}\n`);
    await project.rpc('evm_setIntervalMining', 2);
    async function run(args, killAt) {
      if (killAt) await execute(options, args, killAt);
      await execute(options, killAt ? ['resume'] : args);
      const { outputs } = await execute(options, ['status', '@last']);
      console.log(`${args[1]}${killAt ? ', killed and resumed' : ''}: ${JSON.stringify(outputs)}`);
      return outputs;
    }
    await withRealNodes({ project, postgres }, (nodes) => work({ project, nodes, run }));
  });
}

/// Accepts the event that begins the second call of a primitive.
function secondCall(primitive) {
  let count = 0;
  return (event) => event.type === 'call.begun' && event.primitive === primitive && ++count === 2;
}

/// Ignores job errors, because a node on a busy machine records timeouts.
function assertRunning({ consensus, problems = [] }) {
  assert.deepEqual([consensus, problems], ['running', []]);
}

test('one DON commits rounds after the quick start, and after its jobs are replaced or deleted', (t) =>
  withCluster(t, '1.2.0', async ({ project, nodes, run }) => {
    const starts = () => [...nodes.keys()].sort().map((name) => nodes.get(name).starts);
    for (const command of commandsOf('Quick start')) assertRunning(await run(command));
    const numbered = commandsOf('Contracts, jobs and overrides');
    const [contracts, jobs, deleteJobs] = [numbered[0], numbered[1], numbered.at(-1)];
    for (const command of numbered) await run(command);
    assert.equal((await run(STATUS)).consensus, 'stopped');

    // With a node list, the operator restarts the nodes.
    const lines = [...nodes.keys()].sort().map((name) => `${name}:6688 admin@chain.link long-password-of-a-node\n`);
    project.write('keystone/nodes.txt', lines.join(''));
    const stuck = await run([...jobs, '-p', 'node_list=nodes.txt', '-p', 'consensus_timeout=30s']);
    assert.deepEqual([stuck.consensus, stuck.nodes_with_problems], ['stopped', 4]);
    assert.match((await run(STATUS)).problems.join(), /node5 needs a restart/);
    await Promise.all([2, 3, 4, 5].map((number) => nodes.get(`app-node${number}`).restart()));
    assertRunning(await run(jobs));
    assert.deepEqual(starts(), [2, 3, 3, 3, 3]);

    const sent = await project.transactionCount();
    await run([...contracts, '-p', 'fresh_contracts=true'], secondCall('eth.deploy'));
    assert.equal(await project.transactionCount(), sent + 4);
    assertRunning(await run(jobs, secondCall('chainlink.replace_job')));
    await run(deleteJobs, (event) => event.type === 'step.finished' && /^delete jobs\/[^/]+$/.test(event.step));
    assertRunning(await run(jobs, secondCall('kubectl.rollout_restart')));
    assert.deepEqual(starts(), [2, 5, 5, 5, 5]);
    assertRunning(await run(STATUS));
  }));

test('two DONs deliver a report to the chain', (t) => withCluster(t, '1.3.0', async ({ nodes, run }) => {
  for (const port of [4001, 4002, 4003]) {
    const adapter = createServer((request, response) => {
      const mid = Math.floor(Date.now() / 20000) % 2 ? 1000 : 2000; // a change of 5 % causes a report
      response.end(JSON.stringify({ result: { bid: mid - 1, mid, ask: mid + 1 } }));
    }).listen(port, '127.0.0.1');
    t.after(() => adapter.close());
  }
  for (const command of commandsOf('Several DONs')) await run(command);
  assert.equal(nodes.size, 10);
  const startFeeds = readFileSync(join(top, 'recipes/crib/templates/late/start_feeds.sql'), 'utf8');
  for (const node of nodes.values()) await node.database.sql(startFeeds);
  const outputs = await run([...commandsOf('Quick start')[0], '-p', 'era=late']);
  assert.equal(outputs.consensus, 'running');
  assert.ok(outputs.first_report);
  assert.match((await run(STATUS)).reports, /accepted: [1-9]/);
}));
