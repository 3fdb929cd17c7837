// A project whose recipe edits files.
import assert from 'node:assert/strict';

import { Project } from '../../support/project.mjs';

// `verify()` fails until the file `online` exists.
const PRELUDE = `local fs, process, yaml = require 'fs', require 'process', require 'yaml'
local function verify() assert(fs.exists 'online', 'offline') end
local function change(script) process.sh { script, idempotent = true } end
local function signal(name) process.sh { ': >' .. name, reads = true } end
local function await(name) process.sh { 'until [ -e ' .. name .. ' ]; do sleep 0.02; done', reads = true, timeout = '30s' } end`;

export class EditProject extends Project {
  constructor(t, steps, header = '') {
    super(t);
    this.write('r.lua', `recipe { ${header} }\n${PRELUDE}\n${steps}\n`);
    this.write('v.yaml', 'a: 1\nb: 1\n');
  }

  /** Runs the recipe until `verify()` fails, and then writes these files. */
  async failAndEdit(files = {}) {
    assert.match(await this.exits(1, 'run', 'r.lua'), /offline/);
    for (const [name, content] of Object.entries({ online: '', ...files })) this.write(name, content);
    return this;
  }

  async warnings() {
    const { stdout } = await this.runbook('status', '@last', '--output', 'json');
    return (JSON.parse(stdout).warnings ?? []).map(({ kind }) => kind);
  }

  async succeedsSilently(...args) {
    await this.exits(0, ...args);
    assert.deepEqual(await this.warnings(), []);
  }
}
