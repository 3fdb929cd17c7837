// Starts and stops the processes of a test, and keeps their output for failure messages.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';

import { cache } from './paths.mjs';

const REPORTED_LINES = 30;
const REPORTED_EXITS = 3;

// runbook hides the content of private files, so its output would depend on the caller's umask.
process.umask(0o022);

const running = new Set();
let recentlyEnded = [];

/** Returns a complete environment with these variables. Only PATH comes from the caller's. */
export function environment(variables = {}) {
  return { PATH: process.env.PATH, LANG: 'C.UTF-8', GIT_CONFIG_NOSYSTEM: '1', RUNBOOK_REAL_CACHE: cache, ...variables };
}

class Process {
  stdout = '';
  stderr = '';
  /** Both streams, in the order of their arrival. */
  output = '';
  hasEnded = false;

  constructor(argv, options) {
    this.command = argv.join(' ');
    this.child = spawn(argv[0], argv.slice(1), { stdio: ['ignore', 'pipe', 'pipe'], ...options });
    running.add(this);
    for (const name of ['stdout', 'stderr']) {
      this.child[name]?.setEncoding('utf8').on('data', (text) => {
        this[name] += text;
        this.output += text;
      });
    }
    /** Resolves when the process has exited and its output is complete. */
    this.ended = new Promise((resolve, reject) => {
      for (const event of ['error', 'exit']) this.child.on(event, () => this.#recordExit());
      this.child.on('error', reject);
      this.child.on('close', (code, signal) => resolve({ code, signal, stdout: this.stdout, stderr: this.stderr, output: this.output }));
    });
  }

  #recordExit() {
    this.hasEnded = true;
    running.delete(this);
    // A command that a test polls with must not displace all others.
    recentlyEnded = [...recentlyEnded.filter(({ command }) => command !== this.command), this].slice(-REPORTED_EXITS);
  }

  /** Gives the process some time to end, and returns whether it has. Use it only if both results are correct. */
  async endsWithin(seconds) {
    await Promise.race([this.ended, sleep(seconds * 1000, undefined, { ref: false })]);
    return this.hasEnded;
  }

  /** The command, its state and the end of its output. */
  toString() {
    const state = this.hasEnded ? `ended with ${this.child.signalCode ?? this.child.exitCode}` : 'running';
    const lines = this.output.trimEnd().split('\n');
    const omitted = lines.length > REPORTED_LINES ? [`(${lines.length - REPORTED_LINES} earlier lines)`] : [];
    return [`$ ${this.command} (${state})`, ...omitted, ...lines.slice(-REPORTED_LINES)].join('\n');
  }
}

/** Starts a program. `options` are those of `spawn`, and must include `env`. */
export function start(argv, options) {
  assert.ok(options?.env, `${argv[0]} needs an explicit environment`);
  return new Process(argv, options);
}

/** Describes the processes that have ended last, and those that are running. */
export function describeProcesses() {
  return [...recentlyEnded, ...running].join('\n');
}

/** Kills the processes that `list` returns, until it returns none: they may exit or start others in the meantime. */
export function killAll(list) {
  for (let pids = list(); pids.length > 0; pids = list()) {
    for (const pid of pids) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch (error) {
        if (error.code !== 'ESRCH') throw error;
      }
    }
  }
}
