// A Git repository whose runs are executed by CI jobs, each in a fresh clone at the same path.
import assert from 'node:assert/strict';

import { Project, runbook } from '../../support/project.mjs';

const PRELUDE = `local fs, process = require 'fs', require 'process'
local sh = process.sh
local function shell(name, script, options) return step(name, options or {}, function() sh(script) end) end
`;
export const COMMIT = 'git add -A; git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m change';
export const SET_IMAGE = "shell('set image', 'sed -i s/shop:1/shop:2/ app.yaml')";
export const APPLY = "shell('apply', 'cat app.yaml >>$DONE')";
export const APPROVE = ['resume', '--approve', 'go'];

export class CiJobs extends Project {
  program = runbook;
  /** The directory of the jobs' commands. */
  directory = 'work';

  /**
   * Commits r.lua, app.yaml, and the files that the shell script `setup` adds. The recipe can call `sh(script)` and
   * `shell(step, script)`. Its commands append to $DONE, and keep other files in $OUTSIDE.
   */
  static async create(t, recipe, { setup = ':', env = {} } = {}) {
    const jobs = new CiJobs(t, { CI: 'true' });
    Object.assign(jobs.env, { RUNBOOK_STATE: jobs.path('store'), DONE: jobs.path('done'), OUTSIDE: jobs.root }, env);
    jobs.write('origin/r.lua', PRELUDE + recipe);
    jobs.write('origin/app.yaml', 'shop:1\n');
    await jobs.sh(`cd origin; git init -q; ${setup}; ${COMMIT}`);
    return jobs;
  }

  /** Replaces the checkout with a fresh clone, and runs a shell script in it. */
  clone(script = ':') {
    // A killed run's last upload may be in progress, and would record files that disappear one by one as removed.
    return this.sh(`mkdir -p work; mv work old; rm -rf old; git clone -q origin work; cd work; ${script}`);
  }

  /** Runs runbook in the present checkout, checks its exit code, and returns its output on one line. */
  async here(expected, ...args) {
    const { code, output } = await this.start('env', '-C', this.directory, this.program, ...args).ended;
    assert.equal(code, expected, output);
    return output.replace(/\s+/g, ' ');
  }

  /** Does the same in a fresh clone. */
  async job(expected, ...args) {
    await this.clone();
    return this.here(expected, ...args);
  }

  done() {
    return this.lines('done');
  }
}
