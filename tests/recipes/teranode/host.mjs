// A machine with its own Docker daemon and the fake images. Needs root, and what `tests/real/setup.sh compose docker` installs.
import { strict as assert } from 'node:assert';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { cache, top } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { waitForServer, waitUntil } from '../../support/wait.mjs';
import { Machine } from './machine.mjs';

export const image = 'ghcr.io/bsv-blockchain/teranode:v0.14.4';

/// A machine with a Docker daemon and a network of its own.
export class Host extends Machine {
  /// `values` are built into the fake program, as for a Machine.
  static async begin(t, ...values) {
    const folder = mkdtempSync(join(tmpdir(), 'docker-'));
    const env = environment({ HOME: folder });
    const daemon = start(['sh', join(top, 'tests/real/docker_daemon.sh'), folder], { env, stdio: 'inherit' });
    t.after(async () => {
      daemon.child.kill();
      await daemon.ended;
      rmSync(folder, { recursive: true, maxRetries: 5 });
    });
    await waitForServer(daemon, () => existsSync(join(folder, 'ready')), { seconds: 600 });
    const host = new Host(t);
    Object.assign(host.environment, {
      PATH: `${host.environment.PATH}:${join(cache, 'bin')}`,
      DOCKER_HOST: `unix://${folder}/socket`,
      DOCKER_CONFIG: join(folder, 'config'),
    });
    host.pid = readFileSync(join(folder, 'pid'), 'utf8').trim();
    await host.does(`sh ${top}/tests/fakes/teranode/postgres_image.sh`);
    const others = ['redpandadata/redpanda:v25.2.1', 'ghcr.io/bsv-blockchain/aerospike-server:8.1.2.0-1'];
    for (const tag of [image, ...others]) await host.does(['sh', `${top}/tests/fakes/teranode/image.sh`, tag, ...values]);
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
  ask(place, port, method, ...params) {
    const password = readFileSync(join(this.folder, 'teranode', place, 'rpc_password'), 'utf8');
    const body = JSON.stringify({ method, params });
    const words = ['curl', '-sS', '-u', `teranode:${password}`, '-d', body, `http://127.0.0.1:${port}`];
    return waitUntil(async () => JSON.parse(await this.does(words)).result, { seconds: 600, every: 0.05, retryOn: Error });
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
    return waitUntil(async () => {
      const hashes = [];
      for (const index of [1, 2, 3]) {
        const ask = (...call) => this.ask(`three/node${index}`, 19292 + 2000 * index, ...call);
        hashes.push(await ask('getblockhash', (await ask('getmininginfo')).blocks));
      }
      return new Set(hashes).size === 1 && hashes[0];
    }, { seconds: 600, every: 0.05, retryOn: Error });
  }
}
