// A project that deploys with the workflow of examples/github, and has the runbook.yaml of docs/shared-state.md.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';

import { Project, runbook, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { GitHub } from '../../support/github_actions.mjs';
import { STATE_KEY, startPostgres } from '../../support/postgres.mjs';
import { COMMIT } from './checkouts.mjs';

const source = (name) => readFileSync(join(top, name), 'utf8');
const WORKFLOW = '.github/workflows/deploy.yml';
export const SCRIPT = '.github/deploy.sh';
export const FILES = Object.fromEntries([WORKFLOW, SCRIPT].map((name) => [name, source(`examples/${name.slice(1)}`)]));
const CONFIGURATION = /```yaml\n([^]*?)```/.exec(source('docs/shared-state.md'))[1];
export const GATE = 'release to production';
const PASSWORD = 'only-ci-knows-this';
const STAGING = { vars: { DEPLOY_HOST: 'staging' }, secrets: { DEPLOY_TOKEN: 'token-of-staging' } };
const PRODUCTION = { vars: { DEPLOY_HOST: 'production' }, secrets: { DEPLOY_TOKEN: 'token-of-production' } };
/** What AWS's login action exports. */
const REGION = { AWS_REGION: 'eu-west-1', AWS_DEFAULT_REGION: 'eu-west-1' };

// The file NAME.fails makes a step fail, and NAME.hangs holds it. Each attempt adds its host and token to the file attempts.
export const RECIPE = `local process = require 'process'
local p = recipe { params = { key = param.secret { env = 'DEPLOY_TOKEN', may_change = true } } }
local function system(name, script)
  return step(name, function()
    local checks = 'at=$SYSTEM/' .. name .. '; touch $at.started; while [ -e $at.hangs ]; do sleep 0.1; done; [ ! -e $at.fails ] && '
    local note = 'echo ' .. name .. ' $DEPLOY_HOST $KEY >>$SYSTEM/attempts; '
    return process.sh { note .. checks .. script, env = { KEY = p.key } }.text
  end)
end
local image = system('build', 'git rev-parse HEAD')
gate('${GATE}', { show = { image = image } })
system('migrate', 'true')
system('deploy', 'echo ' .. image .. ' $(git rev-parse HEAD) >>$SYSTEM/deployed')
`;
const RECIPE_TEST = `local test = require 'test'
local options = { calls = { process = {} }, env = { DEPLOY_TOKEN = 'mock-token' }, answers = { ['${GATE}'] = true } }
test('it deploys', function() test.equal(test.run('deploy.lua', options).status, 'ok') end)`;

const db = await startPostgres({ after }, { roles: ['alice', 'ci'], hba: ['host all ci 127.0.0.1/32 scram-sha-256'] });
await db.sql(`ALTER ROLE ci PASSWORD '${PASSWORD}'`);

const parser = new Project({ after });
parser.write(WORKFLOW, FILES[WORKFLOW]);
parser.write('parse.lua', `step('parse', function() output { workflow = require('yaml').decode(require('fs').read '${WORKFLOW}') } end)`);
await parser.exits(0, 'run', 'parse.lua');
export const { workflow } = JSON.parse((await parser.runbook('status', '-o', 'json')).stdout).outputs;
workflow.events = [...FILES[WORKFLOW].match(/^on:\n( .*\n)+/m)[0].matchAll(/^ {2}(\w+):/gm)].map(([, event]) => event);
Object.assign(workflow.jobs.release.env, REGION);

let projects = 0;

export class Shop {
  constructor(t) {
    this.t = t;
    this.system = new Project(t);
    this.repository = new Project(t);
    const secrets = { RUNBOOK_STATE_PASSWORD: PASSWORD, RUNBOOK_STATE_KEY: STATE_KEY, READ_ONLY_TOKEN: 'token-of-plans', ...STAGING.secrets };
    this.github = new GitHub(t, {
      workflow, repository: this.repository, secrets, vars: STAGING.vars, environments: { production: PRODUCTION }, env: { SYSTEM: this.system.root },
    });
    const configuration = CONFIGURATION.replace(/postgres:\S+/, `postgres://${db.host}:${db.port}/${db.name}`).replace('shop', `shop${++projects}`);
    const files = { ...FILES, 'runbook.yaml': configuration, 'deploy.lua': RECIPE, 'deploy_test.lua': RECIPE_TEST };
    for (const [name, text] of Object.entries(files)) this.repository.write(name, text);
  }

  /** Commits, and returns the workflow run, which has not started. */
  async commit(files = {}, event = 'push', options = {}) {
    for (const [name, text] of Object.entries(files)) this.repository.write(name, text);
    return this.github.trigger(event, await this.repository.sh(`git init -q -b main; git add -A; ${COMMIT}; git rev-parse HEAD`), options);
  }

  async push(options, files) {
    return (await this.commit(files)).start(options);
  }

  /** Runs a command as an operator of production, in a checkout of that workflow run's commit. */
  async operate(run, command) {
    const laptop = new Project(this.t, { SYSTEM: this.system.root, RUNBOOK_STATE_USER: 'alice', RUNBOOK_STATE_KEY: STATE_KEY });
    Object.assign(laptop.env, REGION, PRODUCTION.vars, PRODUCTION.secrets);
    laptop.install('runbook', `exec '${runbook}' "$@"`);
    return laptop.start('sh', '-ec', `git clone -q ${this.repository.root} work; cd work; git checkout -q ${run.sha}; ${command}`).ended;
  }

  async runs() {
    return JSON.parse((await this.operate(this.github.runs[0], 'runbook runs -o json')).stdout).reverse();
  }

  /** Runs the first command that a red job has printed, which must be `expected`. Returns the workflow run that it starts, if any. */
  async unblock(run, job, expected) {
    const { result, log } = run.jobs[job];
    assert.equal(result, 'failure', log);
    const [, command] = /^(?:Next:(?:.*\n.*\n)??|hint:|::error::).*? ((?:runbook|gh) .*?)(?: {2}|$)/m.exec(log) ?? assert.fail(log);
    assert.match(command, expected, log);
    if (command === 'gh workflow run deploy.yml --ref main') {
      return this.github.trigger('workflow_dispatch', await this.repository.sh('git rev-parse main')).start();
    }
    const { code, output } = await this.operate(run, command);
    assert.equal(code, 0, output);
    return null;
  }

  get logs() {
    return this.github.runs.flatMap(({ jobs }) => Object.values(jobs).map(({ log }) => log)).join('\n');
  }

  /** Checks that every attempt of a step had the host and the token of its side of the gate. */
  expectOwnSides() {
    for (const line of this.system.lines('attempts')) {
      const [step] = line.split(' ');
      const side = step === 'build' ? 'staging' : 'production';
      assert.equal(line, `${step} ${side} token-of-${side}`, this.logs);
    }
  }

  /** Checks that exactly these runs have deployed, in order, each its own build from its own checkout. No other may be green. */
  async expectDeployed(...runs) {
    const { logs } = this;
    this.expectOwnSides();
    assert.deepEqual(this.system.lines('deployed'), runs.map(({ sha }) => `${sha} ${sha}`), logs);
    for (const run of this.github.runs.filter(({ context }) => context.event_name !== 'pull_request')) {
      if (run.isGreen) assert.ok(runs.includes(run), logs);
      assert.notEqual(run.jobs.cleanup.result, 'failure', logs);
    }
    if (runs.length > 0) assert.ok(runs.at(-1).isGreen, logs);
  }

  async expectStates(...states) {
    assert.deepEqual((await this.runs()).map(({ state }) => state), states);
  }

  /** Starts a workflow run, and returns it and its end once the step hangs. */
  async hangAt(step) {
    this.system.write(`${step}.hangs`, '');
    const run = await this.commit();
    const ended = run.start();
    await waitUntil(() => this.system.exists(`${step}.started`) || run.jobs.cleanup, { describe: () => JSON.stringify(run.jobs) });
    assert.ok(this.system.exists(`${step}.started`), JSON.stringify(run.jobs));
    return [run, ended];
  }
}
