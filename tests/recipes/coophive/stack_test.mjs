// The recipes as somebody types them, on real chains, with the real Docker and Hardhat, and the programs that stand in
// for CoopHive's. Needs root, and what `tests/real/setup.sh docker geth hardhat` installs.
import { strict as assert } from 'node:assert';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Random, seed } from '../../support/random.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { Machine, api } from './machine.mjs';

const share = Number(process.env.RUNBOOK_SHARE ?? 100) / 100;

/// Where CoopHive's docker-compose.yaml expects it.
const controller = '0x59b670e9fA9D0A427751Af201D676719a970857b';
const contracts = 20; // transactions that deploy and connect them
const names = ['solver', 'mediator', 'job-creator', 'bacalhau', 'resource-provider'];

/// A container that somebody else has stays.
async function bootsInDocker(machine) {
  await machine.importGethImage();
  await machine.ends('docker run -d --name geth box:1 sleep 3600');
  const said = await machine.does('boot');
  assert.match(said, new RegExp(`controller: ${controller}`));
  assert.equal(said.match(/ 1000 ether +100000 tokens/g).length, 6, said);
  assert.equal(await machine.sent(), 6 + contracts + 6);
}

const order = (said) => [...said.matchAll(/ok +start (\S+)/g)].map(([, name]) => name);

/// Those that run when it is killed are found when it goes on.
async function waitsForEach(machine) {
  machine.misbehave({ solver: { listens_after: 3 }, mediator: { exits_after: 1, says: 'panic: no', times: 2 } });
  const [first, second] = await machine.isResumed('services', 'running     start bacalhau');
  assert.match(second, /keep .*start solver, start mediator/);
  assert.deepEqual(order(second), ['bacalhau', 'resource-provider']);
  assert.deepEqual(order(first + second), names);
  [, machine.solver] = /service +solver pid=(\d+)/.exec(first);
  assert.equal((await machine.does('services')).match(/is already running/g).length, names.length);
  assert.equal((await machine.does('status')).match(/ running {2}\S/g).length, names.length + 1);
}

async function startsAgain(machine) {
  const [log] = /\/\S+solver\.log/.exec(await machine.does('status'));
  await machine.ends(`kill -9 ${machine.solver}`);
  await waitUntil(() => readFileSync(log, 'utf8').includes('solver exists'), { seconds: 600, every: 0.05, retryOn: Error });
  await waitUntil(async () => (await machine.ask(`${api}/resource_offers`)).length, { seconds: 600, every: 0.05, retryOn: Error });
}

async function reconnects(machine) {
  await machine.restartChain();
  const failed = await machine.does('run_job', '', 1);
  assert.match(failed, /solver lost its connection to the chain/);
  assert.equal((await machine.does('services')).match(/is already running/g).length, 1);
  assert.match(await machine.resumesAsHinted(failed), /< moo >/);
}

async function doesJobs(machine) {
  assert.match(await machine.does('run_job', '-p inputs={"Message":"\\"moo\\""}'), /< "moo" >/);
  assert.match(await machine.does('run_job', '-p on_chain=true -p inputs={"Message":"moo"}'), /< moo >[^]*result: Qm/);
  const painted = await machine.does('run_job', '-p module=sdxl:v0.2.9 -p inputs={"PromptEnv":"PROMPT=cat,dog"}');
  assert.match(painted, /^PROMPT=cat,dog$/m);
  assert.match(painted, /files: .*outputs\/image-42/);
  machine.tell('bacalhau', { takes: 3 });
  const before = (await machine.ask(`${api}/deals`)).length;
  assert.match((await machine.isResumed('run_job', 'Deal agreed'))[1], /< moo >/);
  assert.equal((await machine.ask(`${api}/deals`)).length, before + 1);
  await machine.kill(await machine.until('wait for the job result', machine.recipe('run_job', '-p on_chain=true')));
  await machine.ends('runbook cancel @last');
  assert.match(await machine.does('run_job'), /the job of deal Qm\w+ is running[^]*< moo >/);
  machine.tell('bacalhau', { job_exit: 137, job_says: 'out of memory' });
  assert.match(await machine.does('run_job', '', 1), /the job exited with code 137: out of memory/);
  assert.match(await machine.does('run_job', '-p on_chain=true', 1), /the job exited with code 137/);
  machine.tell('bacalhau', { job_fails: true });
  assert.match(await machine.does('run_job', '', 1), /the job failed: .* did not complete successfully/);
}

async function stops(machine) {
  await machine.does('stop');
  assert.equal((await machine.does('status')).match(/is not started/g).length, names.length + 2);
  assert.equal((await machine.ends('docker ps --format {{.Names}}')).trim(), 'geth');
  assert.match(await machine.does('services', '', 12), /the chain is not responding[^]*recipes\/coophive\/boot/);
  assert.match(await machine.does('boot'), new RegExp(`controller: ${controller}`));
  assert.equal(await machine.sent(), 6 + contracts + 6);
}

async function givesUp(machine) {
  machine.misbehave({ solver: { hangs: true } });
  assert.match(await machine.does('services', '', 1), /service solver was not ready within 1m[^]*balances/);
  machine.misbehave({});
  assert.deepEqual(order(await machine.ends('runbook resume')), names);
}

/// What hardhat knew of the chain in docker must not count.
async function bootsGeth(machine) {
  await machine.does('stop');
  const said = await machine.does('boot', '-p node=geth');
  assert.match(said, /the chain was reset: it has no CoopHive/);
  assert.match(said, new RegExp(`controller: ${controller}`));
  assert.equal(said.match(/ 1000 ether +100000 tokens/g).length, 6, said);
}

/// The accounts of anvil are rich from the beginning.
async function deploysWhatWasSkipped(machine) {
  await machine.does('stop');
  const folder = join(machine.folder, 'site/coophive/hardhat/deployments/geth');
  rmSync(folder, { recursive: true });
  mkdirSync(folder);
  writeFileSync(join(folder, '.chainId'), '1337');
  writeFileSync(join(folder, '.migrations.json'), '{"deployUsers":1}');
  const said = await machine.does('boot', '-p node=anvil');
  assert.match(said, /recorded the script deployUsers as done, but CoopHiveUsers is missing/);
  assert.equal(await machine.sent(), contracts + 6);
}

/// Killed among its transactions, it makes each of them once.
async function survives(machine, count, emptiedFile) {
  await machine.does('stop');
  const boot = machine.start(machine.recipe('boot', '-p node=anvil'));
  await waitUntil(async () => (await machine.sent()) >= count, { seconds: 600, every: 0.05, retryOn: Error });
  await machine.kill(boot);
  if (emptiedFile) writeFileSync(join(machine.folder, 'site/coophive/hardhat/deployments/geth', emptiedFile), '');
  const said = await machine.does('boot', '-p node=anvil --continue');
  assert.match(said, /controller: 0x/);
  assert.equal(await machine.sent(), contracts + 6, boot.output + said);
}

test('the stack', async (t) => {
  const machine = await Machine.begin(t);
  let works = true; // each goes on where the one before has ended
  const says = (what, check) =>
    t.test(what, { skip: !works }, async () => {
      works = false;
      await check(machine);
      works = true;
    });
  await says('it is installed', () => machine.does('install'));
  await says('the admin begins with nothing, and the container of somebody else stays', bootsInDocker);
  await says('programs that listen late or end early are waited for, in their order, through a kill', waitsForEach);
  await says('a solver that was killed is started again', startsAgain);
  await says('programs that have lost the chain are restarted', reconnects);
  await says('jobs: to their result, on the chain, through a kill, and one that fails', doesJobs);
  await says('what is stopped is gone, and the chain goes on where it was', stops);
  await says('a solver that hangs without a word has a minute', givesUp);
  await says('geth of this machine, after another chain', bootsGeth);
  await says('anvil; a script that hardhat would skip is run', deploysWhatWasSkipped);
  await says('a boot that is killed while hardhat rewrites .migrations.json', () => survives(machine, 16, '.migrations.json'));
  for (let kills = Math.ceil(12 * share); kills > 0; kills--) {
    const count = new Random(seed, kills).below(contracts + 6);
    await says(`a boot that is killed when it has sent ${count} transactions`, () => survives(machine, count));
  }
});
