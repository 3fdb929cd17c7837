// The stand-ins in a folder of the test's own. What a test starts ends with it.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { environment, start } from '../../support/processes.mjs';
import { waitUntil } from '../../support/wait.mjs';

export const here = dirname(fileURLToPath(import.meta.url));

/// The program that `examples/setup.sh node` fetches.
export function anvil() {
  const packages = join(here, '../../../examples/node_modules/@foundry-rs');
  return join(
    packages,
    readdirSync(packages).find((name) => name.startsWith('anvil-')),
    'bin/anvil',
  );
}

export { freePort } from '../../support/ports.mjs';

export const json = async (url, options) => (await fetch(url, options)).json();

export class Programs {
  /// `told`: what the files beside them tell, by program. Ends with the test `t`.
  constructor(t, told = {}, variables = {}) {
    this.folder = mkdtempSync(join(tmpdir(), 'coophive-'));
    this.running = [];
    t.after(() => {
      for (const { child } of this.running) child.kill('SIGKILL');
      rmSync(this.folder, { recursive: true, force: true });
    });
    spawnSync('sh', [join(here, 'install.sh'), this.folder]);
    for (const [program, its] of Object.entries(told)) this.tell(program, its);
    this.environment = environment({
      PATH: `${this.folder}:${process.env.PATH}`,
      HOME: this.folder,
      DATA_DIR: join(this.folder, 'data'),
      COOPHIVE_RECORDS: this.folder,
      ...variables,
    });
  }

  tell(program, its) {
    const file = join(this.folder, `${program}.json`);
    writeFileSync(`${file}.new`, JSON.stringify(its));
    renameSync(`${file}.new`, file); // a running program may be reading it
  }

  read(name) {
    return readFileSync(join(this.folder, name), 'utf8');
  }

  /// Starts a command line, which is split at spaces.
  start(words, variables = {}, cwd = this.folder) {
    const started = start(Array.isArray(words) ? words : words.split(' '), { cwd, env: { ...this.environment, ...variables } });
    this.running.push(started);
    return started;
  }

  /// Waits for its end.
  run(words, variables, cwd) {
    return this.start(words, variables, cwd).ended;
  }

  /// Starts it, and waits for words of it.
  async until(text, words, variables, cwd) {
    const started = this.start(words, variables, cwd);
    const hasSaid = () => started.output.replace(/\x1b\[[0-9;]*m/g, '').includes(text);
    await waitUntil(hasSaid, { process: started, seconds: 600, describe: () => text });
    return started;
  }

  async kill(started) {
    started.child.kill('SIGKILL');
    await started.ended;
  }
}

/// The public accounts of development chains.
export const accounts = {
  admin: '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80',
  solver: '0x5de4111afa1a4b94908f83103eb1f1706367c2e68ca870fc3fb9a804cdab365a',
  mediator: '0x7c852118294e51e653712a81e05800f419141751be58f605c371e15141b007a6',
  resource_provider: '0x47e179ec197488593b187f80a00eb0da91f1b9d0b13f8733639f19c30a34926a',
  job_creator: '0x8b3a350cf5c34c9194ca85829a2df0ec3153be0318b5e2d3348e872092edffba',
};
export const solverAddress = '0x3C44CdDdB6a900fa2b585dd299e03d12FA4293BC';

/// The variables of one service.
export function keysOf(account, more = {}) {
  return { WEB3_PRIVATE_KEY: accounts[account], SERVICE_SOLVER: solverAddress, ...more };
}
