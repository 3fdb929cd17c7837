// Teranode without containers, as somebody types it, with real processes of the stand-in.
import { strict as assert } from 'node:assert';
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';

import { applying } from '../../support/advice.mjs';
import { top } from '../../support/paths.mjs';
import { sampledTest } from '../../support/share.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Machine, filesWith } from './machine.mjs';
import { oneNode, threeNodes } from './scenarios.mjs';
import { freePort, startDependencies } from '../../fakes/teranode/node.mjs';

const flags = [
  ...['blockchain', 'asset', 'subtreevalidation', 'blockvalidation', 'blockassembly', 'propagation'],
  ...['blockpersister', 'utxopersister', 'pruner', 'p2p', 'rpc'],
];

/// The processes of the nodes: { 'regtest1 asset': [pid] }.
function running(machine) {
  const found = {};
  for (const pid of machine.processes('teranode.run -all=0')) {
    const read = (name) => readFileSync(`/proc/${pid}/${name}`, 'utf8');
    const name = `${/\0clientName=(\w+)/.exec(read('environ'))[1]} ${/-(\w+)=1/.exec(read('cmdline'))[1]}`;
    found[name] = [...(found[name] ?? []), Number(pid)];
  }
  return found;
}

const applyCorrection = (machine, question) => machine.ends(machine.start(['sh', '-c', applying(question)]));

sampledTest('thirty-three services: one is killed, one is never healthy, the engine is killed', async (t) => {
  const { settings } = await startDependencies(t);
  const machine = new Machine(t);
  machine.environment.UTXOSTORE = settings['utxostore.dev'].replace('=utxo', '=${clientName}');
  const local = join(machine.folder, 'teranode/regtest2/local.env');
  mkdirSync(join(local, '..'), { recursive: true });
  writeFileSync(local, "standin_never_healthy='asset'\n");

  const cutOff = machine.recipe(
    'binary',
    `-p from=program -p nodes=3 -p apart=true -p archive=true -p queue=${settings.KAFKA_HOSTS} -p ports=${machine.ports}`,
  );
  // The kills come when the run can only wait: the rest of the stage of regtest2.asset has finished.
  const patiently = { process: cutOff, seconds: 600, every: 0.05, retryOn: Error };
  await waitUntil(() => cutOff.output.includes('regtest2.asset: stand-in: was told never to be healthy. Last log line: '), patiently);
  const stage = ['asset', 'subtreevalidation', 'blockvalidation', 'blockassembly', 'pruner'];
  const items = [1, 2, 3].flatMap((number) => stage.map((service) => `start 2 of 4/regtest${number}.${service}`));
  await waitUntil(async () => {
    const { steps, open } = JSON.parse(await machine.ends(machine.start('runbook status -o json')));
    const finished = steps.filter(({ state }) => state === 'ok').map(({ path }) => path);
    return open.length === 0 && items.filter((path) => !finished.includes(path)).join() === 'start 2 of 4/regtest2.asset';
  }, patiently);
  const [victim] = running(machine)['regtest1 subtreevalidation'];
  process.kill(victim, 'SIGKILL');
  await waitUntil(() => running(machine)['regtest1 subtreevalidation'][0] !== victim, patiently);
  cutOff.child.kill('SIGKILL');
  await cutOff.ended;
  const before = running(machine);

  writeFileSync(local, '');
  const question = await machine.ends(machine.start('runbook resume'), 11);
  assert.match(question, /RB1227 +teranode\/regtest2\/local\.env has changed[^;\n]*\n/);
  assert.doesNotMatch(await applyCorrection(machine, question), /add plain =/);
  const after = running(machine);
  const names = [1, 2, 3].flatMap((number) => flags.map((flag) => `regtest${number} ${flag}`));
  assert.deepEqual(Object.keys(after).sort(), names.sort());
  assert.deepEqual(
    Object.entries(after).filter(([, pids]) => pids.length > 1),
    [],
  );
  const isNew = Object.keys(before).filter((name) => before[name][0] !== after[name][0]);
  assert.deepEqual(
    isNew.filter((name) => !name.startsWith('regtest2')),
    [],
  );
  assert.ok(isNew.includes('regtest2 asset'));
});

test('a node keeps its chain when it is stopped, and loses it only when somebody says so', async (t) => {
  const machine = new Machine(t, 'standin_version=v0.16.0');
  const words = `-p from=program -p ports=${machine.ports}`;
  const does = async (name, more) => machine.ends(machine.recipe(name, more));
  await does('binary', words);
  const [pid] = running(machine)['regtest blockchain'];
  await does('binary', words);
  assert.deepEqual(running(machine)['regtest blockchain'], [pid]);
  assert.match(await does('status'), /regtest on regtest: RUNNING, height 1\n( +\w+ +ready\n){10}/);
  assert.match(await does('logs', '-p service=rpc -p lines=100'), /regtest\.teranode\n[^]*\| INFO/);

  await does('stop');
  assert.deepEqual(running(machine), {});
  assert.match(await machine.ends(machine.recipe('status'), 1), /regtest is stopped[^]*teranode\/binary -p network=regtest/);
  await does('binary', words);
  assert.match(await machine.ends(machine.start('teranode/regtest/rpc generate 3')), /"error":null/);
  assert.match(await does('status'), /RUNNING, height 5/);

  const asked = await machine.ends(machine.recipe('clean'), 10);
  assert.match(asked, /regtest: .* in \/.*\/teranode\/regtest/);
  const approve = ['runbook', 'approve', '@last', 'remove the nodes'];
  await machine.ends(machine.start(approve));
  await machine.ends(machine.start('runbook resume'));
  assert.deepEqual([running(machine), existsSync(join(machine.folder, 'teranode/regtest'))], [{}, false]);
});

sampledTest('stop and clean report a node that was started manually, and keep it and its data', async (t) => {
  const machine = new Machine(t);
  const clean = () => machine.start(['runbook', 'run', `${top}recipes/teranode/clean.lua`, '--approve', 'remove the nodes']);
  await machine.ends(machine.recipe('binary', `-p from=program -p ports=${machine.ports}`));
  await machine.ends(machine.recipe('stop'));
  const manual = machine.start('teranode/regtest/start/teranode');
  await waitUntil(() => running(machine)['regtest blockchain'], { process: manual, seconds: 600, retryOn: Error });
  assert.match(await machine.ends(machine.recipe('stop'), 12), /regtest is still running/);
  assert.match(await machine.ends(clean(), 12), new RegExp(`kill ${manual.child.pid};`));
  assert.deepEqual([manual.hasEnded, existsSync(join(machine.folder, 'teranode/regtest/wallet_key'))], [false, true]);
  manual.child.kill();
  await manual.ended;
  await machine.ends(clean());
});

sampledTest('stopping a stopped node does not affect another node on its ports', async (t) => {
  const machine = new Machine(t, 'standin_blocks_per_second=5');
  const words = `-p from=program -p ports=${machine.ports}`;
  await machine.ends(machine.recipe('binary', `${words} -p network=testnet`));
  await machine.ends(machine.recipe('stop'));
  await machine.ends(machine.recipe('binary', words));
  assert.doesNotMatch(await machine.ends(machine.recipe('stop', '-p node=testnet')), /still running/);
  assert.match(await machine.ends(machine.recipe('status', '-p node=regtest')), /RUNNING/);
});

sampledTest('a resume asks about a corrected local.env and teranode.yaml, and its answer applies both', async (t) => {
  const machine = new Machine(t);
  const [overrides, local] = ['teranode.yaml', 'teranode/regtest/local.env'].map((name) => join(machine.folder, name));
  mkdirSync(join(local, '..'), { recursive: true });
  writeFileSync(local, "standin_never_healthy='asset'\n");
  writeFileSync(overrides, 'settings: { logLevel: INFO }\n');
  const words = ['-p', 'from=program', '-p', `ports=${machine.ports}`, '--until', 'start blockchain'];
  await machine.ends(machine.start(['runbook', 'run', `${top}recipes/teranode/binary.lua`, ...words]));
  await machine.ends(machine.start('runbook resume -p patience=1s'), 1);

  writeFileSync(local, '');
  writeFileSync(overrides, 'settings: { logLevel: DEBUG }\n');
  await applyCorrection(machine, await machine.ends(machine.start('runbook resume -p patience=5m'), 11));
  const [pid] = running(machine)['regtest blockchain'];
  assert.match(readFileSync(`/proc/${pid}/environ`, 'utf8'), /logLevel=DEBUG/);
});

sampledTest('one node starts through a kill, and is removed after a crash', (t) => oneNode(new Machine(t)));

sampledTest('three nodes share a block, and a disconnected node is reported', (t) => threeNodes(new Machine(t)));

sampledTest('a node under systemd is a unit, which begins again when it has ended, until somebody stops it', async (t) => {
  const machine = new Machine(t);
  const at = (name) => join(machine.folder, name);
  cpSync(join(top, 'tests/modules/systemd/stand_in'), at('systemd'), { recursive: true });
  // Those of root would be units of this machine.
  writeFileSync(at('systemd/id'), '#!/bin/sh\necho 1000\n', { mode: 0o755 });
  mkdirSync(at('run'));
  machine.environment.PATH = `${at('systemd')}:${machine.environment.PATH}`;
  machine.environment.XDG_RUNTIME_DIR = at('run');
  await machine.ends(machine.recipe('binary', `-p from=program -p supervisor=systemd -p ports=${machine.ports}`));
  const [pid] = running(machine)['regtest blockchain'];
  process.kill(pid, 'SIGKILL');
  const isNew = ([its]) => its !== pid;
  await waitUntil(() => isNew(running(machine)['regtest blockchain']), { seconds: 600, every: 0.05, retryOn: Error });
  const isWell = async () => machine.ends(machine.recipe('status'));
  assert.match(await waitUntil(isWell, { seconds: 600, every: 0.05, retryOn: Error }), /regtest on regtest: RUNNING, height 1/);
  await machine.ends(machine.recipe('stop'));
  assert.deepEqual(running(machine), {});
});

sampledTest('the program comes from a release, whose checksum is looked at, or out of an image', async (t) => {
  const machine = new Machine(t);
  const archive = 'teranode-v0.11.1-linux-amd64.tar.gz';
  const at = (name) => join(machine.folder, name);
  await machine.ends(machine.start(`tar -czf ${archive} program`));
  const page = createServer((question, answer) => {
    const name = at(question.url.slice(1));
    answer.writeHead(existsSync(name) ? 200 : 404).end(existsSync(name) ? readFileSync(name) : '');
  });
  await new Promise((resolve) => page.listen(0, '127.0.0.1', resolve));
  t.after(() => page.close());
  const comes = (from) => machine.recipe('binary', `-p services=blockchain -p ports=${machine.ports} -p from=${from}`);

  writeFileSync(at('SHA256SUMS'), `${'0'.repeat(64)}  ${archive}\n`);
  const url = `http://127.0.0.1:${page.address().port}/${archive}`;
  assert.match(await machine.ends(comes(url), 1), /did NOT match/);
  writeFileSync(at('SHA256SUMS'), (await machine.ends(machine.start(`sha256sum ${archive}`))).toString());
  await machine.ends(machine.start('runbook resume'));
  const hasProgram = (name) => existsSync(at(`teranode/program/${name}/teranode.run`));
  const programs = () => readdirSync(at('teranode/program')).filter(hasProgram);
  assert.match(programs().join(), /^teranode-v0\.11\.1-linux-amd64-\w{12}$/);

  // What docker does with an image that is never run: a container's /app/. becomes the folder.
  const docker = '#!/bin/sh\ncase $1 in cp) cp -r "$HOME/program/." "$3" ;; image) cat "$HOME/id" ;; pull | create | rm) ;; *) exit 125 ;; esac\n';
  writeFileSync(at('docker'), docker, { mode: 0o755 });
  for (const id of ['1', '2', '2']) {
    writeFileSync(at('id'), id); // the same name comes to mean another image
    await machine.ends(comes('ghcr.io/bsv-blockchain/teranode:latest'));
  }
  assert.equal(programs().length, 3);
  assert.equal(running(machine)['regtest blockchain'].length, 1);
});

sampledTest('what it needs is asked before anything starts: an open port is not enough', async (t) => {
  const { settings } = await startDependencies(t);
  const machine = new Machine(t);
  const says = async (utxostore, queue, text) => {
    machine.environment.UTXOSTORE = utxostore;
    const run = machine.recipe('binary', `--fresh -p from=program -p apart=true -p queue=${queue}`);
    assert.match(await machine.ends(run, 40), text);
    await machine.ends(machine.start('runbook cancel @last'));
  };
  const [kafka, aerospike] = [settings.KAFKA_HOSTS, settings['utxostore.dev']];
  await says(aerospike, `127.0.0.1:${await freePort()}`, /the queue cannot be used: connect: Connection refused/);
  await says(aerospike.replace('utxo-store', 'test'), kafka, /it has no namespace test, only utxo-store/);
  await says(aerospike, `${kafka} -p nodes=3`, /each node needs one of its own: write \$\{clientName\}/);
  await says('sqlite:///utxostore', kafka, /UTXO store cannot be used: sqlite:\/\/ is not among aerospike postgres/);
  assert.deepEqual(running(machine), {});
});

sampledTest('a node begins with a snapshot, whose login is nowhere to be read', async (t) => {
  const machine = new Machine(t);
  Object.assign(machine.environment, { standin_network_height: 60, standin_blocks_per_second: 1 });
  const program = 'env network=testnet program/teranode-cli';
  await machine.ends(machine.start(`${program} bitcointoutxoset -bitcoinDir=sv -outputDir=${machine.folder}/sv`));
  await machine.ends(machine.start('tar -cf sv.zip sv'));
  const unzip = '#!/bin/sh\nexec tar -xf "$2"\n'; // not every machine has the real one
  writeFileSync(join(machine.folder, 'unzip'), unzip, { mode: 0o755 });
  const shown = [];
  const host = createServer((question, answer) => {
    shown.push(...machine.processes('correct-horse'));
    const isKnown = question.headers.authorization === `Basic ${btoa('ada:correct-horse')}`;
    answer.writeHead(isKnown ? 200 : 401).end(isKnown ? readFileSync(join(machine.folder, 'sv.zip')) : '');
  });
  await new Promise((resolve) => host.listen(0, '127.0.0.1', resolve));
  t.after(() => host.close());
  const url = `http://ada:correct-horse@127.0.0.1:${host.address().port}/sv.zip`;
  const words = `-p from=program -p network=testnet -p ports=${machine.ports}`;
  const readers = () => filesWith(machine.folder, 'correct-horse');

  const refused = await machine.ends(machine.recipe('binary', `${words} -p seed=${url}`), 2);
  assert.match(refused, /contains credentials.*SEED_URL/s);
  assert.deepEqual([refused.includes('correct-horse'), readers()], [false, []]);

  machine.environment.SEED_URL = url;
  const said = await machine.ends(machine.recipe('binary', words));
  assert.match(said, /ok +load the snapshot/);
  assert.deepEqual([said.includes('correct-horse'), readers(), shown], [false, [], []]);
  assert.match(await machine.ends(machine.recipe('status')), /testnet on testnet: \w+, height ([6-9]\d|\d{3})/);
});

sampledTest('a snapshot that the seeder could not read is no beginning, and a folder with a whole one is', async (t) => {
  const machine = new Machine(t);
  Object.assign(machine.environment, { standin_network_height: 60, standin_blocks_per_second: 1 });
  const program = 'env network=testnet program/teranode-cli';
  const made = machine.start(`${program} bitcointoutxoset -bitcoinDir=sv -outputDir=${machine.folder}/seed`);
  const set = join(machine.folder, `seed/${(await machine.ends(made)).trim()}.utxo-set`);
  const whole = readFileSync(set);
  writeFileSync(set, '');
  const words = `-p from=program -p network=testnet -p ports=${machine.ports} -p seed=seed`;
  const failed = await machine.ends(machine.recipe('binary', words), 1);
  assert.match(failed, /cannot load the snapshot into the stores: Failed to process UTXOs: failed to read UTXO set header/);
  assert.deepEqual([running(machine), readdirSync(join(machine.folder, 'teranode/testnet/data'))], [{}, []]);
  writeFileSync(set, whole);
  await machine.ends(machine.start('runbook resume'));
  assert.match(await machine.ends(machine.recipe('status')), /testnet on testnet: \w+, height ([6-9]\d|\d{3})/);
});

for (const [version, state] of Object.entries({ 'v0.11.1': 'LEGACYSYNCING', 'v0.16.0': 'CATCHINGBLOCKS' })) {
  sampledTest(`a node of a public network fetches the chain: ${version}`, async (t) => {
    const machine = new Machine(t, `standin_version=${version}`, 'standin_blocks_per_second=2', 'standin_network_height=10000');
    const words = `-p from=program -p network=testnet -p ports=${machine.ports}`;
    await machine.ends(machine.recipe('binary', words));
    assert.match(await machine.ends(machine.recipe('status')), new RegExp(`testnet: ${state}, height \\d+ of 10000`));
  });
}

sampledTest("the README's overrides file adds a service, and no recipe needs runbook on PATH", async (t) => {
  const machine = new Machine(t);
  machine.environment.PATH = '/usr/bin:/bin';
  const [command] = /cat >teranode\.yaml.*?\nEND\n/s.exec(readFileSync(join(top, 'recipes/teranode/README.md'), 'utf8'));
  await machine.ends(machine.start(['sh', '-c', command]));
  mkdirSync(join(machine.folder, 'teranode/regtest'), { recursive: true });
  writeFileSync(join(machine.folder, 'teranode/regtest/local.env'), "validator_kafkaWorkers='8'\n");
  const does = (name, words = '') => machine.ends(machine.start(`./runbook run ${top}recipes/teranode/${name}.lua ${words}`.trim()));
  await does('binary', `-p from=program -p ports=${machine.ports}`);
  const [pid] = running(machine)['regtest blockchain'];
  const environment = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
  for (const setting of ['logLevel=DEBUG', 'validator_kafkaWorkers=8']) assert.ok(environment.includes(setting), setting);
  assert.match(await does('status'), /\n( +\w+ +ready\n){10} +validator +ready\n/);
  await does('stop');
  assert.deepEqual(running(machine), {});
});
