// A user's machine for the tests of `runbook demo`: its own HOME, TMPDIR and working directory.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { runbook } from '../../support/paths.mjs';
import { environment, killAll, start } from '../../support/processes.mjs';
import { waitUntil } from '../../support/wait.mjs';

const NOBODY = 65534;

export class Machine {
  program = runbook;
  user = {};

  constructor(t) {
    this.root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'demo-test-')));
    for (const name of ['home', 'tmp dir', 'work']) fs.mkdirSync(this.path(name));
    this.env = environment({ HOME: this.path('home'), TMPDIR: this.path('tmp dir'), LANG: undefined });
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
    execFileSync('cmake', ['--install', dirname(runbook), '--prefix', this.path('usr')], { env: environment() });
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

  /// Starts a command with a pipe as its stdin. `shows` waits for a text in its output.
  start(...argv) {
    const session = start(argv, { cwd: this.path('work'), env: this.env, stdio: 'pipe', ...this.user });
    session.shows = (text, times = 1) =>
      waitUntil(() => session.output.split(text).length > times, { process: session, describe: () => text });
    return session;
  }

  /// Runs runbook, checks its exit code, and returns its output.
  async run(expected, ...args) {
    const session = this.start(this.program, ...args);
    assert.equal((await session.ended).code, expected, session.output);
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
