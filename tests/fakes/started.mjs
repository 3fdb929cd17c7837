// A stand-in (stand_in.mjs) as a test starts it, in a folder of its own. It ends with the test, also when that is killed.
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { eventually } from './coophive/programs.mjs';

export class Started {
  /// Starts `program`, a path from here, and waits until it answers.
  static async begin(t, program, told = {}) {
    const its = new Started();
    its.folder = mkdtempSync(join(tmpdir(), 'stand-in-'));
    its.tell(told);
    const path = fileURLToPath(new URL(program, import.meta.url));
    const words = ['--pdeathsig', 'TERM', process.execPath, path, its.folder];
    const child = spawn('setpriv', words, { stdio: ['ignore', 'pipe', 'inherit'] });
    const ended = new Promise((resolve) => child.on('close', resolve));
    its.end = () => child.kill() && ended;
    t.after(async () => {
      await its.end();
      rmSync(its.folder, { recursive: true });
    });
    const isReady = () => child.exitCode !== null || existsSync(join(its.folder, 'ready'));
    await eventually(`${program} answers`, isReady);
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
  run(words, { env = {}, ...options } = {}) {
    const [program, ...rest] = typeof words === 'string' ? words.split(' ') : words;
    const child = spawn(program, rest, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { PATH: process.env.PATH, HOME: this.folder, ...this.environment, ...env },
      ...options,
    });
    const said = { out: '', error: '' };
    child.stdout.on('data', (text) => (said.out += text));
    child.stderr.on('data', (text) => (said.error += text));
    return new Promise((resolve, reject) => {
      child.on('error', reject).on('close', (code) => resolve({ code, ...said }));
    });
  }
}
