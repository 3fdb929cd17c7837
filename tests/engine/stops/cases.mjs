// The rows of the table of stops, their test cases, and the project in which those run.
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { Project, runbook } from '../../support/project.mjs';
import { PtyRun } from '../../support/pty_run.mjs';

const directory = new URL('rows/', import.meta.url);
const files = await Promise.all(readdirSync(directory).map((name) => import(new URL(name, directory))));
export const cases = Object.assign({}, ...files.map((file) => file.default));

// `verify()` fails until the file `online` exists.
const PRELUDE = `local fs, process = require 'fs', require 'process'
local function effect(name) process.sh('echo ' .. name .. ' >>"$HOME/effects"') end
local function verify() process.sh { 'test -e "$HOME/online"', reads = true } end`;

/** Returns the content and mode of each file below `root`, and null for each directory. */
function contentsOf(root) {
  return new Map(readdirSync(root, { recursive: true }).flatMap((name) => {
    const status = statSync(join(root, name), { throwIfNoEntry: false });
    if (status?.isFile()) return [[name, { content: readFileSync(join(root, name)), mode: status.mode }]];
    return status?.isDirectory() ? [[name, null]] : [];
  }));
}

export class StopProject extends Project {
  /** The runbook that `exits()` and `runbook()` start. */
  program = runbook;

  constructor(t, header = 'recipe {}') {
    super(t);
    this.header = header;
  }

  runbook(...args) {
    return this.start(this.program, ...args).ended;
  }

  /** Starts a command at a terminal, and waits for its question or its end. */
  async atTerminal(args) {
    const terminal = new PtyRun(args, { cwd: this.root, env: this.env });
    this.defer(() => terminal.close());
    await terminal.waits();
    return terminal;
  }

  /** Runs a command at a terminal, and declines its question. */
  async declines(args) {
    const terminal = await this.atTerminal(args);
    if (terminal.hasAsked) terminal.decline();
    return { code: await terminal.exitCode(), output: terminal.output, hasAsked: terminal.hasAsked };
  }

  recipe(steps) {
    this.write('r.lua', `${this.header}\n${PRELUDE}\n${steps}\n`);
  }

  /** Makes a subdirectory the working and home directory of the following commands. */
  enter(directory) {
    const { root } = this;
    this.defer(() => { this.root = root; });
    this.root = this.path(directory);
    this.env.HOME = this.root;
  }

  /** Runs these steps until they fail, and repairs the cause. Returns the arguments of a resume. */
  async fails(steps, ...flags) {
    this.recipe(steps);
    await this.exits(1, 'run', 'r.lua', ...flags);
    this.write('online', '');
    return ['resume'];
  }

  commit(paths = 'r.lua') {
    return this.sh(`git init -q; git add ${paths}; git -c user.name=a -c user.email=a@b commit -q --allow-empty -m change`);
  }

  /** Returns a function that restores the present files. It works in place, because a copy would be another working directory. */
  snapshot() {
    const saved = contentsOf(this.root);
    return () => {
      const present = contentsOf(this.root);
      for (const name of present.keys()) if (!saved.has(name)) rmSync(this.path(name), { recursive: true, force: true });
      for (const [name, file] of saved) {
        if (!file) mkdirSync(this.path(name), { recursive: true });
        else if (!present.get(name)?.content.equals(file.content)) this.write(name, file.content, file.mode);
      }
    };
  }

  async json(...args) {
    const { code, stdout, output } = await this.runbook(...args, '--output', 'json');
    assert.equal(code, 0, output);
    return JSON.parse(stdout);
  }
}
