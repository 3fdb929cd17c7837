// Teranode in containers as somebody runs it: the real docker compose, the real PostgreSQL, and the stand-in for the
// program. Needs root, and what `tests/real/setup.sh compose docker` installs.
import { strict as assert } from 'node:assert';
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { top } from '../../support/paths.mjs';
import { Random, seed } from '../../support/random.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Host, image } from './host.mjs';
import { checkLogs, writeLocalSettings } from './scenarios.mjs';

const share = Number(process.env.RUNBOOK_SHARE ?? 100) / 100;
const few = '-p services=["blockchain","blockassembly","rpc"]';

/// Kills what was started, so many seconds after so many lines. Returns whether a recipe was over.
async function kill(run, { lines, seconds = 0 }) {
  await waitUntil(() => run.output.split('\n').length > lines || run.hasEnded, { seconds: 600 });
  await run.endsWithin(seconds);
  run.child.kill('SIGKILL');
  await run.ended;
  assert(!run.output.includes(' FAIL '), run.output);
  return /end +ok/.test(run.output);
}

async function worksWithoutRunbook(host) {
  const place = 'single-regtest';
  const save = `mkdir images && docker save ${image} | gzip -1 >images/teranode.tar.gz && docker rmi ${image}`;
  await host.does(['sh', '-c', save]);
  assert.match(await host.runs('single_node', `${few} -p images=images`), /rpc: http:\/\/127.0.0.1:9292/);
  const hash = await host.ask(place, 9292, 'getbestblockhash');
  await host.compose(place, 'stop');
  await host.compose(place, 'up --detach --wait');
  assert.equal(await host.ask(place, 9292, 'getbestblockhash'), hash);
  await host.compose(place, 'down');
  await host.compose(place, 'up --detach --wait');
  assert.equal(await host.ask(place, 9292, 'getbestblockhash'), hash);
}

/// Killed when it has said so many lines, it goes on: one block more, and one container for each service.
async function survives(host, lines) {
  const before = (await host.ask('single-regtest', 9292, 'getmininginfo')).blocks;
  await host.compose('single-regtest', 'kill');
  const run = host.recipe('single_node', few);
  if (!(await kill(run, { lines }))) await host.does('runbook resume');
  assert.equal((await host.ask('single-regtest', 9292, 'getmininginfo')).blocks, before + 1, run.output);
  const names = await host.does(['docker', 'ps', '--format', '{{.Label "com.docker.compose.service"}}']);
  assert.deepEqual(names.trim().split('\n').sort(), ['blockassembly', 'blockchain', 'kafka', 'postgres', 'rpc']);
}

/// Killed before its question and after it, the training goes on: each of its three blocks is made once, and the last
/// says what was answered.
async function teachesOn(host, lost, before, after) {
  const place = 'single-regtest';
  const height = await host.lose(lost, place, 9292);
  await kill(host.recipe('onboard'), before);
  await host.does('runbook resume', 10);
  const text = `/above ${height}/`;
  const answer = ['runbook', 'resume', '--answer', `choose the coinbase text.text=${text}`];
  if (!(await kill(host.start(answer), after))) await host.does(answer);
  const [last] = JSON.parse(await host.does('curl -sS http://127.0.0.1:8090/api/v1/lastblocks?n=1'));
  assert.equal(last.height, height + 3);
  assert(last.miner.includes(text), last.miner);
  await host.hasEachOnce(place);
}

async function teaches(host) {
  const waits = await host.runs('onboard', '', 10);
  assert.match(waits, /blockassembly puts transactions into subtrees/);
  const shown = /viewer\/block\/\?hash=(\w+)/.exec(waits)[1];
  const found = await host.does(`curl -sS http://127.0.0.1:8090/api/v1/block/${shown}/json`);
  assert.equal(JSON.parse(found).hash, shown);
  const said = await host.does(['runbook', 'resume', '--answer', 'choose the coinbase text.text=/ada/']);
  assert.match(said, /Block \d+ contains "\/ada\//);
}

async function packs(host) {
  await checkLogs(host, 'single-regtest');
  await host.runs('feedback');
  const text = readFileSync(join(host.folder, 'teranode-feedback.txt'), 'utf8');
  assert.match(text, /single-regtest on regtest: RUNNING[^]*\nnetwork=regtest\n[^]*-- single-regtest.rpc/);
  assert.doesNotMatch(text, /no such (container|service)/i);
  const folder = join(host.folder, 'teranode/single-regtest');
  const secrets = readdirSync(folder).filter((name) => /password|key/.test(name));
  assert.deepEqual(secrets.sort(), ['admin_key', 'postgres_password', 'rpc_password', 'wallet_key']);
  for (const name of secrets) assert(!text.includes(readFileSync(join(folder, name), 'utf8').trim()), name);
}

async function joins(host) {
  await host.runs('stop');
  await host.runs('single_node', '-p network=testnet -p ports=1000');
  const said = await host.runs('status', '-p node=single-testnet');
  assert.match(said, /single-testnet on testnet: \w+, height \d+.*\n( +\w+ +ready\n){10}/);
  await host.runs('stop');
}

/// Killed while it brings back what three nodes have lost, it goes on: one block more, which all have. The first time
/// there is no node yet.
async function agreeAgain(host, lost, when) {
  const height = await host.lose(lost, 'three/node1', 21292);
  if (!(await kill(host.recipe('three_nodes'), when))) await host.does('runbook resume');
  await host.hash();
  assert.equal((await host.ask('three/node1', 21292, 'getmininginfo')).blocks, height + 1);
  await host.hasEachOnce('three');
}

async function agree(host) {
  await host.compose('three', 'kill');
  const said = await host.runs('three_nodes');
  assert.match(said, /node2: dashboard http:\/\/127.0.0.1:22090, JSON-RPC http:\/\/127.0.0.1:23292 /);
  assert.equal((await host.does(`docker ps --quiet --filter ancestor=${image}`)).match(/\n/g).length, 30);
  const hash = await host.hash();
  await host.runs('stop');
  await host.compose('three', 'up --detach --wait');
  assert.equal(await host.hash(), hash);
}

async function cleans(host) {
  const asked = await host.runs('clean', '', 10);
  assert.match(asked, /node3: the volumes of node3, with its chain/);
  await host.does(['runbook', 'approve', '@last', 'remove the nodes']);
  await host.does('runbook resume');
  const left = [];
  for (const words of ['ps --all', 'volume ls', 'network ls --filter label=com.docker.compose.project'])
    left.push(await host.does(`docker ${words} --quiet`));
  assert.deepEqual([...left, readdirSync(join(host.folder, 'teranode'))], ['', '', '', []]);
}

test('Teranode in containers', async (t) => {
  const host = await Host.begin(t);
  let works = true; // each goes on where the one before has ended
  const says = (what, check) =>
    t.test(what, { skip: !works }, async () => {
      works = false;
      await check(host);
      works = true;
    });
  await says('the files of one node work by plain docker compose, and data survive', worksWithoutRunbook);
  const random = new Random(seed, 'kills');
  for (let kills = Math.ceil(12 * share); kills > 0; kills--) {
    const lines = 1 + random.below(18);
    await says(`killed after ${lines} lines it goes on (RUNBOOK_SEED=${seed})`, () => survives(host, lines));
  }
  const any = () => random.pick('peer', 'rpc', 'validation');
  const when = (lines) => ({ lines: 1 + random.below(lines), seconds: random.below(8) });
  const words = ({ lines, seconds }) => `${seconds} s after ${lines} lines`;
  for (let lessons = Math.ceil(6 * share); lessons > 0; lessons--) {
    const [lost, before, after] = [any(), when(28), when(20)];
    const what = `killed ${words(before)}, and ${words(after)} of the answer, the training goes on (RUNBOOK_SEED=${seed})`;
    await says(what, () => teachesOn(host, lost, before, after));
  }
  await says('the training shows a block in the dashboard, and the effect of a setting', teaches);
  await says('what is packed for others has no password', packs);
  await says('a node of a public network fetches its chain', joins);
  for (let kills = Math.ceil(12 * share); kills > 0; kills--) {
    const [lost, place] = [any(), when(20)];
    const what = `killed ${words(place)}, three nodes that had lost ${lost} come up (RUNBOOK_SEED=${seed})`;
    await says(what, () => agreeAgain(host, lost, place));
  }
  await says('of three nodes the first makes a block, the others have it, and all keep it', agree);
  await says('what is removed is gone, and nobody removes it unasked', cleans);
});

test('a resume applies a corrected local.env after a failed start, without a question', async (t) => {
  const host = await Host.begin(t);
  writeLocalSettings(host, 'single-regtest', "standin_never_healthy='rpc'\n");
  await host.runs('single_node', `${few} -p patience=10s`, 1);
  writeLocalSettings(host, 'single-regtest', '');
  await host.does('runbook resume -p patience=3m');
  assert.equal((await host.ask('single-regtest', 9292, 'getmininginfo')).blocks, 1);
});

test('a container that compose did not connect to all its networks is created again', async (t) => {
  const host = await Host.begin(t);
  await host.ends(host.start(['runbook', 'run', `${top}recipes/teranode/three_nodes.lua`, '--until', 'pull the images']));
  // This is the state after compose is killed between creating a container and connecting it.
  await host.compose('three', 'create node1-blockchain');
  await host.does('docker network disconnect teranode-three_node1 teranode-three-node1-blockchain-1');
  await host.does('runbook resume -p patience=3m');
  await host.hasEachOnce('three');
  await host.hash();
});

test('a public node runs with an overrides file, an Aerospike image without asinfo, and 500 connections', async (t) => {
  const host = await Host.begin(t);
  const file = 'settings: { a: node, b: node, c: node }\nservices: { validator: { settings: { b: service, c: service } } }\n';
  writeFileSync(join(host.folder, 'teranode.yaml'), file);
  mkdirSync(join(host.folder, 'teranode/single-testnet'), { recursive: true });
  writeFileSync(join(host.folder, 'teranode/single-testnet/local.env'), "c='local'\n");
  assert.match(await host.runs('single_node', '-p network=testnet'), /using the overrides in teranode\.yaml/);
  const inside = async (service, command) => (await host.compose('single-testnet', `exec -T ${service} ${command}`)).trim();
  assert.equal(await inside('validator', "sh -c 'echo $a $b $c'"), 'node service local');
  assert.equal(await inside('rpc', "sh -c 'echo $a $b $c'"), 'node node local');
  assert.equal(await inside('postgres', "psql -U teranode -Atc 'show max_connections'"), '500');
  assert.match(await host.runs('status'), /\n( +\w+ +ready\n){10} +validator +ready\n/);
});
