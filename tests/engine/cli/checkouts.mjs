// A Git repository whose commands run as CI jobs do: each in a fresh clone, with the store outside it.
import { Project } from '../../support/project.mjs';

export const GITHUB_JOB = {
  GITHUB_ACTIONS: 'true', GITHUB_ACTOR: 'carol', GITHUB_RUN_ID: '77123',
  GITHUB_SERVER_URL: 'https://github.example', GITHUB_REPOSITORY: 'acme/shop',
};
export const COMMIT = 'git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m change';

export class Repository extends Project {
  /** In the recipe r.lua, `effect(text)` adds a line to `effects()`, and fails while the system is down. */
  constructor(t, recipe) {
    super(t);
    this.outside = new Project(t);
    this.job = new Project(t);
    this.env.RUNBOOK_STATE = this.outside.path('state');
    this.write('r.lua', `local sh = require('process').sh
      local function effect(text) sh('test ! -e ${this.outside.path('down')} && echo ' .. text .. ' >>${this.outside.path('effects')}') end
      ${recipe}`);
  }

  /** Commits these files, and returns the commit. */
  commit(files = {}) {
    for (const [name, text] of Object.entries(files)) this.write(name, text);
    return this.sh(`git init -q; git add -A; ${COMMIT}; git rev-parse HEAD`);
  }

  setDown(isDown) {
    return this.outside.sh(isDown ? 'touch down' : 'rm down');
  }

  effects() {
    return this.outside.lines('effects');
  }

  /** Replaces the job's directory with a fresh clone, and returns it. */
  async checkout(env = {}) {
    this.job.env = { ...this.env, CI: 'true', ...env };
    await this.job.sh(`find . -mindepth 1 -delete; git clone -q ${this.root} .`);
    return this.job;
  }

  /** Runs runbook in a fresh clone, checks its exit code, and returns its output. */
  async ci(code, ...args) {
    return (await this.checkout()).exits(code, ...args);
  }

  /** Returns the states of all runs, the oldest first. */
  async states() {
    return JSON.parse((await this.job.runbook('runs', '-o', 'json')).stdout).map(({ state }) => state).reverse();
  }
}
