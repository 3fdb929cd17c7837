// The recipes as somebody types them, on real chains, with the real Docker and Hardhat, and the programs that stand in
// for CoopHive's. Needs root, and what `tests/real/setup.sh docker geth hardhat` installs.
import { strict as assert } from 'node:assert';
import { spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Programs, anvil, eventually, here } from '../../fakes/coophive/programs.mjs';

const cache = process.env.RUNBOOK_REAL_CACHE ?? join(process.env.HOME, '.cache/runbook-real');
const top = join(here, '../../..');
const share = Number(process.env.RUNBOOK_SHARE ?? 100) / 100;

/// Where CoopHive's docker-compose.yaml expects it.
const controller = '0x59b670e9fA9D0A427751Af201D676719a970857b';
const admin = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';
const api = 'http://127.0.0.1:8080/api/v1';
const contracts = 20; // transactions that deploy and connect them
const names = ['solver', 'mediator', 'job-creator', 'bacalhau', 'resource-provider'];

/// A machine of its own: processes, network and Docker. It ends with the test, and all that runs on it.
class Machine extends Programs {
  static async begin(t) {
    const machine = new Machine(t, {}, { RUNBOOK_REAL_CACHE: cache, HARDHAT_DISABLE_TELEMETRY_PROMPT: 'true' });
    await machine.startDocker(t);
    const { folder } = machine;
    const programs = [anvil(), join(top, 'build/runbook'), join(cache, 'bin/docker'), join(cache, 'bin/geth')];
    for (const program of programs) symlinkSync(program, join(folder, program.split('/').at(-1)));
    for (const name of ['project', 'eth-faucet']) mkdirSync(join(folder, 'site', name), { recursive: true });
    cpSync(join(here, '../../../examples/demo/coophive/checkout'), join(folder, 'site/coophive'), { recursive: true });
    writeFileSync(join(folder, 'site/eth-faucet/Dockerfile'), 'FROM box:1\n');
    return machine;
  }

  async startDocker(t) {
    const folder = join(this.folder, 'docker-daemon');
    const daemon = spawn('sh', [join(top, 'tests/real/docker_daemon.sh'), folder], { stdio: 'inherit' });
    const ended = new Promise((resolve) => daemon.on('close', resolve));
    t.after(() => daemon.kill() && ended);
    await eventually('docker', () => existsSync(join(folder, 'ready')));
    const pid = readFileSync(join(folder, 'pid'), 'utf8').trim();
    // What runs there ends at once when it is killed here.
    this.inside =
      `nsenter --target ${pid} --mount --net --pid=/proc/${pid}/ns/pid_for_children --wd=${this.folder}/site/project ` +
      'setpriv --pdeathsig KILL';
    Object.assign(this.environment, { DOCKER_HOST: `unix://${folder}/socket`, DOCKER_CONFIG: join(folder, 'config') });
  }

  start(words) {
    return super.start(`${this.inside} ${words}`);
  }

  recipe(name, words = '') {
    return `runbook run ${top}/recipes/coophive/${name}.lua ${words}`.trim();
  }

  /// What the recipe has said, when it has ended as it should.
  async does(name, words, exit = 0) {
    return this.ends(this.recipe(name, words), exit);
  }

  async ends(words, exit = 0) {
    const ended = await this.run(words);
    assert.equal(ended.exit, exit, `${words}\n${ended.out}`);
    return ended.out;
  }

  /// Kills a recipe when it has said something. What the two sessions said:
  async isResumed(name, text) {
    const killed = await this.until(text, this.recipe(name));
    await this.kill(killed);
    return [killed.out, await this.ends('runbook resume')];
  }

  /// What the programs of the checkout are told.
  misbehave(told) {
    writeFileSync(join(this.folder, 'site/coophive/bin/coophive.json'), JSON.stringify(told));
  }

  async ask(url, body) {
    return JSON.parse(await this.ends(`curl -sS ${body ? `-HContent-Type:application/json -d${body} ` : ''}${url}`));
  }

  async sent() {
    const body = { jsonrpc: '2.0', id: 1, method: 'eth_getTransactionCount', params: [admin, 'latest'] };
    return Number((await this.ask('http://127.0.0.1:8545', JSON.stringify(body))).result);
  }
}

/// Geth's image is not to be had here, so it is made of the program. A container that somebody else has stays.
async function bootsInDocker(machine) {
  const geth = join(cache, 'bin/geth');
  writeFileSync(
    join(machine.folder, 'image.sh'),
    `tar -C / -ch $(ldd ${geth} | grep -o '/lib[^ ]*') ${geth} |
      docker import --change 'ENTRYPOINT ["${geth}"]' - ethereum/client-go:v1.13.5\n`,
  );
  await machine.ends(`sh ${machine.folder}/image.sh`);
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
  assert.match(second, /keep .*start solver, start mediator, start job-creator/);
  assert.deepEqual(order(first + second), names);
  [, machine.solver] = /service +solver pid=(\d+)/.exec(first);
  assert.equal((await machine.does('services')).match(/is already running/g).length, names.length);
  assert.equal((await machine.does('status')).match(/ running {2}\S/g).length, names.length + 1);
}

async function startsAgain(machine) {
  const [log] = /\/\S+solver\.log/.exec(await machine.does('status'));
  await machine.ends(`kill -9 ${machine.solver}`);
  await eventually('the solver again', () => readFileSync(log, 'utf8').includes('solver exists'));
  await eventually('its offers', async () => (await machine.ask(`${api}/resource_offers`)).length);
}

async function doesJobs(machine) {
  assert.match(await machine.does('run_job', '-p inputs={"Message":"\\"moo\\""}'), /< "moo" >/);
  assert.match(await machine.does('run_job', '-p on_chain=true -p inputs={"Message":"moo"}'), /result: Qm/);
  const painted = await machine.does('run_job', '-p module=sdxl:v0.2.9 -p inputs={"PromptEnv":"PROMPT=cat,dog"}');
  assert.match(painted, /^PROMPT=cat,dog$/m);
  assert.match(painted, /files: .*outputs\/image-42/);
  machine.tell('bacalhau', { takes: 3 });
  const before = (await machine.ask(`${api}/deals`)).length;
  assert.match((await machine.isResumed('run_job', 'Deal agreed'))[1], /< moo >/);
  assert.equal((await machine.ask(`${api}/deals`)).length, before + 1);
  await machine.kill(await machine.until('the job has its result', machine.recipe('run_job', '-p on_chain=true')));
  await machine.ends('runbook cancel @last');
  assert.match(await machine.does('run_job'), /the job of deal Qm\w+ is running[^]*< moo >/);
  machine.tell('bacalhau', { job_exit: 137, job_says: 'out of memory' });
  assert.match(await machine.does('run_job', '', 1), /the job exited with code 137: out of memory/);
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
async function survives(machine, count) {
  await machine.does('stop');
  const boot = machine.start(machine.recipe('boot', '-p node=anvil'));
  await eventually(`${count} transactions`, async () => (await machine.sent()) >= count);
  await machine.kill(boot);
  const said = await machine.does('boot', '-p node=anvil --continue');
  assert.match(said, /controller: 0x/);
  assert.equal(await machine.sent(), contracts + 6, boot.out + said);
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
  await says('jobs: to their result, on the chain, through a kill, and one that fails', doesJobs);
  await says('what is stopped is gone, and the chain goes on where it was', stops);
  await says('a solver that hangs without a word has a minute', givesUp);
  await says('geth of this machine, after another chain', bootsGeth);
  await says('anvil; a script that hardhat would skip is run', deploysWhatWasSkipped);
  for (let kills = Math.ceil(12 * share); kills > 0; kills--) {
    const count = Math.floor(Math.random() * (contracts + 6));
    await says(`a boot that is killed when it has sent ${count} transactions`, () => survives(machine, count));
  }
});
