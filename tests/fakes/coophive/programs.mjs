// The stand-ins in a folder of the test's own. What a test starts ends with it.
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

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

/// Asks twenty times a second, for ten minutes at most: a machine may be slow.
export async function eventually(what, ask) {
  for (const end = Date.now() + 600000; Date.now() < end; await new Promise((resolve) => setTimeout(resolve, 50))) {
    const found = await Promise.resolve()
      .then(ask)
      .catch(() => undefined);
    if (found) return found;
  }
  throw new Error(`never: ${what}`);
}

export const json = async (url, options) => (await fetch(url, options)).json();

export class Programs {
  /// `told`: what the files beside them tell, by program. Ends with the test `t`.
  constructor(t, told = {}, environment = {}) {
    this.folder = mkdtempSync(join(tmpdir(), 'coophive-'));
    this.running = [];
    t.after(() => {
      for (const { child } of this.running) child.kill('SIGKILL');
      rmSync(this.folder, { recursive: true, force: true });
    });
    spawnSync('sh', [join(here, 'install.sh'), this.folder]);
    for (const [program, its] of Object.entries(told)) this.tell(program, its);
    this.environment = {
      PATH: `${this.folder}:${process.env.PATH}`,
      HOME: this.folder,
      DATA_DIR: join(this.folder, 'data'),
      COOPHIVE_RECORDS: this.folder,
      ...environment,
    };
  }

  tell(program, its) {
    const file = join(this.folder, `${program}.json`);
    writeFileSync(`${file}.new`, JSON.stringify(its));
    renameSync(`${file}.new`, file); // a running program may be reading it
  }

  read(name) {
    return readFileSync(join(this.folder, name), 'utf8');
  }

  /// { child, out, exit }: what it has said until now, both streams together, and its exit code once it has ended.
  start(words, environment = {}, cwd = this.folder) {
    const [program, ...rest] = words.split(' ');
    const child = spawn(program, rest, { cwd, env: { ...this.environment, ...environment } });
    const started = { child, out: '' };
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => {
        started.out += text;
      });
    started.ended = new Promise((resolve) => child.on('close', (code) => resolve((started.exit = code))));
    this.running.push(started);
    return started;
  }

  /// Waits for its end.
  async run(words, environment, cwd) {
    const started = this.start(words, environment, cwd);
    await started.ended;
    return started;
  }

  /// Starts it, and waits for words of it.
  async until(text, words, environment, cwd) {
    const started = this.start(words, environment, cwd);
    const hasSaid = () => started.out.replace(/\x1b\[[0-9;]*m/g, '').includes(text);
    await eventually(`${words} says ${text}`, hasSaid).catch(({ message }) => {
      throw new Error(`${message}, but: ${started.out}`);
    });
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
