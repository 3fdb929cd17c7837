// A stand-in (stand_in.mjs) as a test starts it, in a folder of its own. It ends with the test, also when that is killed.
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { environment, start } from '../support/processes.mjs';
import { waitForServer } from '../support/wait.mjs';

export class Started {
  /// Starts `program`, a path from here, and waits until it answers.
  static async begin(t, program, told = {}) {
    const its = new Started();
    its.folder = mkdtempSync(join(tmpdir(), 'stand-in-'));
    its.tell(told);
    const path = fileURLToPath(new URL(program, import.meta.url));
    const words = ['--pdeathsig', 'TERM', process.execPath, path, its.folder];
    const server = start(['setpriv', ...words], { env: environment({ HOME: its.folder }), stdio: ['ignore', 'pipe', 'inherit'] });
    its.end = () => server.child.kill() && server.ended;
    t.after(async () => {
      await its.end();
      rmSync(its.folder, { recursive: true });
    });
    await waitForServer(server, () => existsSync(join(its.folder, 'ready')), { seconds: 600 });
    const lines = its.read('ready').trimEnd().split('\n');
    its.environment = Object.fromEntries(lines.map((line) => /^(\w+)=(.*)$/.exec(line).slice(1)));
    return its;
  }

  tell(told) {
    writeFileSync(join(this.folder, 'told.json'), JSON.stringify(told));
  }

  read(name) {
    return readFileSync(join(this.folder, name), 'utf8');
  }

  /// How often it was asked that.
  count(name) {
    return this.read('requests')
      .split('\n')
      .filter((line) => line.startsWith(`${name} `)).length;
  }

  /// Runs a program with this environment and more, and returns { code, out, error }.
  async run(words, { env: variables, ...options } = {}) {
    const argv = typeof words === 'string' ? words.split(' ') : words;
    const env = environment({ HOME: this.folder, ...this.environment, ...variables });
    const { code, stdout, stderr } = await start(argv, { env, ...options }).ended;
    return { code, out: stdout, error: stderr };
  }
}
