// A project whose run fails, and in which a test types the printed commands.
import assert from 'node:assert/strict';

import { advice as printed, applying } from '../../../support/advice.mjs';
import { Project, runbook } from '../../../support/project.mjs';
import { inPlace } from '../../../support/resume_place.mjs';

export { applying, flagsOf, keeping, planIn } from '../../../support/advice.mjs';

// `verify()` fails until the file `online` exists.
const PRELUDE = `local fs, process = require 'fs', require 'process'
local function change(script, input) process.sh { script, idempotent = true, stdin_file = input } end
local function verify() assert(fs.exists 'online', 'offline') end`;

/** Returns the printed commands, without the `status` or `show` that precedes them if none is harmless. */
export function advice(output) {
  return printed(output).filter((line) => !/^runbook (status|show) /.test(line));
}

export class InputProject extends inPlace(Project, ['online', 'live', 'paid']) {
  constructor(t, steps, files = { conf: 'old' }, header = '') {
    super(t);
    this.install('runbook', `exec '${runbook}' "$@"`);
    this.write('r.lua', `recipe { ${header} }\n${PRELUDE}\n${steps}\n`);
    this.writeAll(files);
  }

  writeAll(files) {
    for (const [name, content] of Object.entries(files)) this.write(name, content);
  }

  /** Runs the recipe until it stops with `code`, and then corrects these files. */
  async failAndCorrect(files = { conf: 'new' }, code = 1) {
    const output = await this.exits(code, 'run', 'r.lua');
    if (code === 1) assert.match(output, /offline|invalid address|RB0612/);
    this.writeAll({ online: '', ...files });
    return this;
  }

  /** Types a printed command, and after a rewind or a mark the resume. Returns the last result. */
  async type(line) {
    const ended = await this.start('sh', '-c', line).ended;
    return ended.code === 0 && /^runbook (rewind|mark)/.test(line) ? this.runbook('resume') : ended;
  }

  async follow(code, line) {
    const ended = await this.type(line);
    assert.equal(ended.code, code, `${line}\n${ended.output}`);
    return ended.output;
  }

  /** Types the report's plan, with --rerun for each undecided step. */
  applyChange(report, flags = []) {
    return this.follow(0, [applying(report), ...flags].join(' '));
  }
}
