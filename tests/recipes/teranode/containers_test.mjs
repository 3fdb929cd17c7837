// Teranode in containers as somebody runs it: the real docker compose, the real PostgreSQL, and the stand-in for the
// program. Needs root, and what `tests/real/setup.sh compose docker` installs.
import { strict as assert } from 'node:assert';
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { eventually } from '../../fakes/coophive/programs.mjs';
import { Machine } from './machine.mjs';

const top = fileURLToPath(new URL('../../..', import.meta.url));
const cache = process.env.RUNBOOK_REAL_CACHE ?? join(process.env.HOME, '.cache/runbook-real');
const share = Number(process.env.RUNBOOK_SHARE ?? 100) / 100;
const seed = Number(process.env.SEED ?? Date.now() % 100000);
const few = '-p services=["blockchain","blockassembly","rpc"]';
const image = 'ghcr.io/bsv-blockchain/teranode:v0.14.4';

/// A machine with a Docker daemon and a network of its own.
class Host extends Machine {
  static async begin(t) {
    const folder = mkdtempSync(join(tmpdir(), 'docker-'));
    const daemon = spawn('sh', [join(top, 'tests/real/docker_daemon.sh'), folder], { stdio: 'inherit' });
    const ended = new Promise((resolve) => daemon.on('close', resolve));
    t.after(async () => {
      daemon.kill();
      await ended;
      rmSync(folder, { recursive: true, maxRetries: 5 });
    });
    await eventually('docker', () => daemon.exitCode !== null || existsSync(join(folder, 'ready')));
    const host = new Host(t);
    Object.assign(host.environment, {
      PATH: `${host.environment.PATH}:${join(cache, 'bin')}`,
      RUNBOOK_REAL_CACHE: cache,
      DOCKER_HOST: `unix://${folder}/socket`,
      DOCKER_CONFIG: join(folder, 'config'),
    });
    host.pid = readFileSync(join(folder, 'pid'), 'utf8').trim();
    await host.does(`sh ${top}/tests/fakes/teranode/postgres_image.sh`);
    const others = ['redpandadata/redpanda:v25.2.1', 'ghcr.io/bsv-blockchain/aerospike-server:8.1.2.0-1'];
    for (const tag of [image, ...others]) await host.does(`sh ${top}/tests/fakes/teranode/image.sh ${tag}`);
    return host;
  }

  start(words) {
    const list = Array.isArray(words) ? words : words.split(' ');
    return super.start(['nsenter', '--net', '--target', this.pid, `--wd=${this.folder}`, ...list]);
  }

  /// What a command has said, when it has ended as it should.
  does(words, exit) {
    return this.ends(this.start(words), exit);
  }

  runs(name, words, exit) {
    return this.ends(this.recipe(name, words), exit);
  }

  /// In the folder of a compose file, as somebody types it who has no runbook.
  compose(place, words) {
    return this.does(['sh', '-c', `cd teranode/${place} && docker compose ${words}`]);
  }

  /// Waits until it answers: compose calls a service ready that has only been started.
  ask(place, port, method) {
    const password = readFileSync(join(this.folder, 'teranode', place, 'rpc_password'), 'utf8');
    const body = JSON.stringify({ method, params: [] });
    const words = ['curl', '-sS', '-u', `teranode:${password}`, '-d', body, `http://127.0.0.1:${port}`];
    return eventually(method, async () => JSON.parse(await this.does(words)).result);
  }

  /// Kills the services that have this in their names. Returns the height of the node before: 0 if there is none yet.
  async lose(name, place, port) {
    if (!existsSync(join(this.folder, 'teranode', place, 'node.json'))) return 0;
    const { blocks } = await this.ask(place, port, 'getmininginfo');
    await this.compose(place, `kill $(docker compose config --services | grep '${name}')`);
    return blocks;
  }

  /// Fails unless each service has one container, which runs; but for those that end when they have done their work.
  async hasEachOnce(place) {
    const services = (await this.compose(place, 'config --services')).trim().split('\n');
    const wanted = services.map((name) => `${name} ${name.endsWith('leave-idle') ? 'exited' : 'running'}`);
    const filter = `label=com.docker.compose.project=teranode-${place}`;
    const format = '{{.Label "com.docker.compose.service"}} {{.State}}';
    const found = await this.does(['docker', 'ps', '--all', '--filter', filter, '--format', format]);
    assert.deepEqual(found.trim().split('\n').sort(), wanted.sort());
  }

  /// Once all nodes have the same newest block.
  hash() {
    return eventually('one chain', async () => {
      const hashes = [];
      for (const index of [1, 2, 3])
        hashes.push(await this.ask(`three/node${index}`, 19292 + 2000 * index, 'getbestblockhash'));
      return new Set(hashes).size === 1 && hashes[0];
    });
  }
}

/// Kills what was started, so many seconds after so many lines. Returns whether a recipe was over.
async function kill(run, { lines, seconds = 0 }) {
  await eventually('its words', () => run.out.split('\n').length > lines || run.child.exitCode !== null);
  await Promise.race([run.ended, sleep(1000 * seconds)]);
  run.child.kill('SIGKILL');
  await run.ended;
  assert(!run.out.includes(' FAIL '), run.out);
  return /end +ok/.test(run.out);
}

/// Another one for each seed, and the same for the same.
function randomly(state) {
  return (count) => {
    state = (state * 48271) % 2147483647;
    return state % count;
  };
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
  assert.equal((await host.ask('single-regtest', 9292, 'getmininginfo')).blocks, before + 1, run.out);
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
  const answer = ['runbook', 'resume', '--answer', `what shall your next block say.text=${text}`];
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
  const said = await host.does(['runbook', 'resume', '--answer', 'what shall your next block say.text=/ada/']);
  assert.match(said, /Block \d+ contains "\/ada\//);
}

async function packs(host) {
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
  assert.match(said, /single-testnet on testnet: \w+, height \d+.*\n( +\w+ +ready\n){12}/);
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
  assert.equal((await host.does(`docker ps --quiet --filter ancestor=${image}`)).match(/\n/g).length, 33);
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
  const random = randomly(seed + 1);
  for (let kills = Math.ceil(12 * share); kills > 0; kills--) {
    const lines = 1 + random(18);
    await says(`killed after ${lines} lines it goes on (SEED=${seed})`, () => survives(host, lines));
  }
  const any = () => ['peer', 'rpc', 'validation'][random(3)];
  const when = (lines) => ({ lines: 1 + random(lines), seconds: random(8) });
  const words = ({ lines, seconds }) => `${seconds} s after ${lines} lines`;
  for (let lessons = Math.ceil(6 * share); lessons > 0; lessons--) {
    const [lost, before, after] = [any(), when(28), when(20)];
    const what = `killed ${words(before)}, and ${words(after)} of the answer, the training goes on (SEED=${seed})`;
    await says(what, () => teachesOn(host, lost, before, after));
  }
  await says('the training shows a block in the dashboard, and the effect of a setting', teaches);
  await says('what is packed for others has no password', packs);
  await says('a node of a public network fetches its chain', joins);
  for (let kills = Math.ceil(12 * share); kills > 0; kills--) {
    const [lost, place] = [any(), when(20)];
    const what = `killed ${words(place)}, three nodes that had lost ${lost} come up (SEED=${seed})`;
    await says(what, () => agreeAgain(host, lost, place));
  }
  await says('of three nodes the first makes a block, the others have it, and all keep it', agree);
  await says('what is removed is gone, and nobody removes it unasked', cleans);
});
