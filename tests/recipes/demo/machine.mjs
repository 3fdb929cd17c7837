// A user's machine for the tests of `runbook demo`: its own HOME, TMPDIR and working directory.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { killAll } from '../../support/processes.mjs';

export const top = resolve(dirname(fileURLToPath(import.meta.url)), '../../..');
export const built = process.env.RUNBOOK_BINARY ?? join(top, 'build/runbook');
const NOBODY = 65534;

export async function eventually(condition, describe) {
  for (const end = Date.now() + 120_000; !condition(); await sleep(20)) {
    assert.ok(Date.now() < end, `timed out: ${describe()}`);
  }
}

export class Machine {
  program = built;
  user = {};

  constructor(t) {
    this.root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'demo-test-')));
    for (const name of ['home', 'tmp dir', 'work']) fs.mkdirSync(this.path(name));
    this.env = { PATH: process.env.PATH, HOME: this.path('home'), TMPDIR: this.path('tmp dir') };
    t.after(() => {
      killAll(() => this.processes());
      fs.rmSync(this.root, { recursive: true, force: true });
    });
  }

  path(...names) {
    return join(this.root, ...names);
  }

  /// Switches to an installed tree and an ordinary user, with a PATH that lacks anvil, Node.js and npm.
  install() {
    execFileSync('cmake', ['--install', dirname(built), '--prefix', this.path('usr')]);
    this.program = this.path('usr/bin/runbook');
    fs.mkdirSync(this.path('bin'));
    for (const name of fs.readdirSync('/usr/bin')) {
      if (!/^(anvil|node|nodejs|npm|npx)$/.test(name)) fs.symlinkSync(join('/usr/bin', name), this.path('bin', name));
    }
    this.env.PATH = this.path('bin');
    if (process.getuid() === 0) {
      this.user = { uid: NOBODY, gid: NOBODY };
      fs.chmodSync(this.root, 0o755);
      for (const name of ['home', 'tmp dir', 'work']) fs.chownSync(this.path(name), NOBODY, NOBODY);
    }
    return this;
  }

  /// Starts a command. `output` grows with its stdout and stderr; `ended` resolves to its exit code or signal.
  start(command, ...args) {
    const child = spawn(command, args, { cwd: this.path('work'), env: this.env, ...this.user });
    const session = { child, output: '' };
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (data) => (session.output += data));
    session.ended = new Promise((done) => child.on('close', (code, signal) => done(code ?? signal)));
    session.shows = (text, times = 1) => eventually(() => session.output.split(text).length > times, () => session.output);
    return session;
  }

  /// Runs runbook, checks its exit code, and returns its output.
  async run(expected, ...args) {
    const session = this.start(this.program, ...args);
    assert.equal(await session.ended, expected, session.output);
    return session.output;
  }

  /// The processes whose working directory is on this machine, even if the directory was removed.
  processes() {
    return fs.readdirSync('/proc').filter((name) => /^\d+$/.test(name)).map(Number).filter((pid) => {
      try {
        return fs.readlinkSync(`/proc/${pid}/cwd`).startsWith(this.root);
      } catch {
        return false; // the process has exited, or belongs to another user
      }
    });
  }

  scratchDirectories() {
    return fs.readdirSync(this.env.TMPDIR).map((name) => join(this.env.TMPDIR, name));
  }

  assertClean() {
    assert.deepEqual(this.processes(), []);
    assert.deepEqual(this.scratchDirectories(), []);
    assert.deepEqual(fs.readdirSync(this.path('work')), []);
  }
}
