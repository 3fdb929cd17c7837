// A developer's machine for the tests of the local stack. Needs root, and what `tests/real/setup.sh docker geth hardhat`
// installs.
import { strict as assert } from 'node:assert';
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { Programs, anvil, here } from '../../fakes/coophive/programs.mjs';
import { cache, runbook, top } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { waitForServer, waitUntil } from '../../support/wait.mjs';

export const api = 'http://127.0.0.1:8080/api/v1';
const admin = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';

/// A machine of its own: processes, network and Docker. It ends with the test, and all that runs on it.
export class Machine extends Programs {
  static async begin(t) {
    const machine = new Machine(t, {}, { HARDHAT_DISABLE_TELEMETRY_PROMPT: 'true' });
    await machine.startDocker(t);
    const { folder } = machine;
    const programs = [anvil(), runbook, join(cache, 'bin/docker'), join(cache, 'bin/geth')];
    for (const program of programs) symlinkSync(program, join(folder, program.split('/').at(-1)));
    for (const name of ['project', 'eth-faucet']) mkdirSync(join(folder, 'site', name), { recursive: true });
    cpSync(join(here, '../../../examples/demo/coophive/checkout'), join(folder, 'site/coophive'), { recursive: true });
    writeFileSync(join(folder, 'site/eth-faucet/Dockerfile'), 'FROM box:1\n');
    machine.directory = join(folder, 'site/project');
    return machine;
  }

  async startDocker(t) {
    const folder = join(this.folder, 'docker-daemon');
    const env = environment({ HOME: this.folder });
    const daemon = start(['sh', join(top, 'tests/real/docker_daemon.sh'), folder], { env, stdio: 'inherit' });
    t.after(() => daemon.child.kill() && daemon.ended);
    await waitForServer(daemon, () => existsSync(join(folder, 'ready')), { seconds: 600 });
    this.pid = readFileSync(join(folder, 'pid'), 'utf8').trim();
    Object.assign(this.environment, { DOCKER_HOST: `unix://${folder}/socket`, DOCKER_CONFIG: join(folder, 'config') });
  }

  /// The prefix that runs a command in `directory` on the machine. Killing the prefix also kills the command.
  get inside() {
    const { pid, directory } = this;
    return `nsenter --target ${pid} --mount --net --pid=/proc/${pid}/ns/pid_for_children --wd=${directory} setpriv --pdeathsig KILL`;
  }

  start(words) {
    return super.start([...this.inside.split(' '), ...(Array.isArray(words) ? words : words.split(' '))]);
  }

  /// Geth's image cannot be pulled here, so it is built from the program.
  async importGethImage() {
    const geth = join(cache, 'bin/geth');
    writeFileSync(
      join(this.folder, 'image.sh'),
      `tar -C / -ch $(ldd ${geth} | grep -o '/lib[^ ]*') ${geth} |
      docker import --change 'ENTRYPOINT ["${geth}"]' - ethereum/client-go:v1.13.5\n`,
    );
    await this.ends(`sh ${this.folder}/image.sh`);
  }

  /// Restarts the chain's container, and waits until it responds and the four programs that use it are disconnected.
  async restartChain() {
    await this.ends('docker restart coophive-geth');
    await waitUntil(() => this.sent(), { seconds: 600, every: 0.05, retryOn: Error });
    const areDisconnected = async () => (await this.does('status')).match(/ disconnected /g)?.length === 4;
    await waitUntil(areDisconnected, { seconds: 600, every: 0.05, retryOn: Error });
  }

  recipe(name, words = '') {
    return `${runbook} run ${top}recipes/coophive/${name}.lua ${words}`.trim();
  }

  /// What the recipe has said, when it has ended as it should.
  async does(name, words, exit = 0) {
    return this.ends(this.recipe(name, words), exit);
  }

  async ends(words, exit = 0) {
    const ended = await this.run(words);
    assert.equal(ended.code, exit, `${words}\n${ended.output}`);
    return ended.output;
  }

  /// Runs the first `runbook resume RUN` that `output` suggests. After a later run has ended, a resume needs the ID.
  resumesAsHinted(output, exit) {
    return this.ends(`${runbook} ${/runbook (resume \w{4}-[\w-]+)/.exec(output)[1]}`, exit);
  }

  /// Kills a recipe when it has said something. What the two sessions said:
  async isResumed(name, text) {
    const killed = await this.until(text, this.recipe(name));
    await this.kill(killed);
    return [killed.output, await this.ends('runbook resume')];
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
