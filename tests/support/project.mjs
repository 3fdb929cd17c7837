// A scratch project that runs the real program, and the servers that tests start for it.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { runbook, top } from './paths.mjs';
import { environment, start } from './processes.mjs';
import { waitForServer } from './wait.mjs';

export { cache, runbook, top } from './paths.mjs';

/** The output of `config view` for a mock of kubectl. */
export const KUBECONFIG = JSON.stringify({
  'current-context': 'test',
  contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  clusters: [{ name: 'test', cluster: { server: 'https://127.0.0.1:1' } }],
});

/** The declarations of all primitives, from `runbook tools`. */
export function declarations() {
  return JSON.parse(execFileSync(runbook, ['tools', '--output', 'json'], { env: environment(), maxBuffer: 1 << 26 }));
}

export class Project {
  #cleanups = [];
  #children = new Set();

  /** Creates a directory that is removed when test `t` ends. Programs in its bin/ come first on PATH. */
  constructor(t, env = {}) {
    this.root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'rb-')));
    this.id = this.root.slice(this.root.lastIndexOf('/') + 1).toLowerCase();
    const PATH = `${this.path('bin')}:${env.PATH ?? process.env.PATH}`;
    this.env = environment({ HOME: this.root, ...env, PATH });
    t.after(async () => {
      // A cleanup that fails must not leave the servers of the others running.
      const errors = [];
      for (const cleanup of this.#cleanups.reverse()) await Promise.resolve().then(cleanup).catch((error) => errors.push(error));
      for (const child of this.#children) child.kill('SIGKILL');
      // A reaper may still create a file. Unlike rmSync, rm lists the directory again when it retries.
      await fs.promises.rm(this.root, { recursive: true, maxRetries: 10 });
      if (errors.length > 0) throw new AggregateError(errors, errors.join('\n'));
    });
  }

  /** Registers a function that runs before the directory is removed. */
  defer(cleanup) {
    this.#cleanups.push(cleanup);
  }

  path(name) {
    return join(this.root, name);
  }

  exists(name) {
    return fs.existsSync(this.path(name));
  }

  /** Returns the content of a file, or an empty string if the file does not exist. */
  read(name) {
    return this.exists(name) ? fs.readFileSync(this.path(name), 'utf8') : '';
  }

  lines(name) {
    return this.read(name).split('\n').filter(Boolean);
  }

  write(name, content, mode = 0o644) {
    fs.mkdirSync(dirname(this.path(name)), { recursive: true });
    fs.writeFileSync(this.path(name), content, { mode });
  }

  /** Puts a shell script on PATH. */
  install(name, script) {
    this.write(`bin/${name}`, `#!/bin/sh\n${script}\n`, 0o755);
  }

  /** Starts a program, which is killed if it outlives the test. */
  start(...argv) {
    const started = start(argv, { cwd: this.root, env: this.env });
    this.#children.add(started.child.on('exit', () => this.#children.delete(started.child)));
    return started;
  }

  runbook(...args) {
    return this.start(runbook, ...args).ended;
  }

  /** Runs runbook, which must end with this exit code, and returns both output streams. */
  async exits(expected, ...args) {
    const { code, output } = await this.runbook(...args);
    assert.equal(code, expected, output);
    return output;
  }

  /** Runs a shell command that must succeed, and returns its standard output. */
  async sh(command) {
    const { code, stdout, output } = await this.start('sh', '-ec', command).ended;
    if (code !== 0) assert.fail(`${command}\nexited with ${code}:\n${output}`);
    return stdout.trim();
  }

  /** Starts a server that ends with the project, even if the test is killed. Returns the first truthy `ready(server)`. */
  async serve(argv, ready) {
    const server = this.start('setpriv', '--pdeathsig', 'TERM', ...argv);
    this.defer(() => server.child.kill() && server.ended);
    return waitForServer(server, () => ready(server));
  }

  /** Starts a server by its script in tests/real, in this directory. Its mounts are private, and end with it. */
  serveReal(script) {
    return this.serve(['unshare', '--mount', 'sh', join(top, 'tests/real', script), this.root], () => this.exists('ready'));
  }
}
