// A project that submits its runs to the Nomad test cluster, with a database and a chain of its own.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';

import { runbook } from '../../support/project.mjs';
import { startPostgres } from '../../support/postgres.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { CLUSTER_WAIT, HOST, OPERATOR, putVariable, taskPatch } from './nomad.mjs';
import { PAYER_KEY, PAYMENTS, startChain } from './payments.mjs';
import { runIn } from './run_id.mjs';

export const SECRETS = { RUNBOOK_STATE_KEY: 'runbook/state_key', PAYER_KEY: 'runbook/payer/key' };
export const DRIVERS = {
  raw_exec: { nomad: { namespace: 'ops', driver: 'raw_exec' } },
  exec: { nomad: { namespace: 'ops', driver: 'exec' } },
  docker: { nomad: { namespace: 'ops' }, image: 'runbook:1', patch: taskPatch({ Config: { network_mode: 'host' } }) },
};

await putVariable('runbook/payer', { key: PAYER_KEY });

/** Runs runbook in a project, checks its exit code, and returns its output with line wrapping removed. */
export async function exits(expected, project, ...args) {
  const { code, output } = await project.start('timeout', '-s', 'KILL', '240', runbook, ...args).ended;
  assert.equal(code, expected, `runbook ${args.join(' ')} exited with ${code}:\n${output}`);
  return output.replace(/\s+/g, ' ');
}

export class Site {
  static async create(t, { settings = {}, files = {}, postgres = {} } = {}) {
    const site = new Site();
    site.database = await startPostgres(t, { listen: HOST, roles: ['alice', 'bob', 'job'], ...postgres });
    site.chain = await startChain(t, HOST);
    site.alice = site.database.checkout(t, 'alice', OPERATOR);
    site.bob = site.database.checkout(t, 'bob', OPERATOR);
    site.configure(settings);
    for (const [name, content] of Object.entries({ 'payments.lua': PAYMENTS, ...files })) site.alice.write(name, content);
    await site.alice.sh('git init -q && git add .');
    return site;
  }

  /** Defines the cluster `prod`. bob's checkout has no other file. */
  configure(settings) {
    const prod = { ...DRIVERS.raw_exec, state: this.database.url('job'), secrets: SECRETS, ...settings };
    for (const project of [this.alice, this.bob]) project.write('runbook.yaml', JSON.stringify({ version: 1, clusters: { prod } }));
  }

  exits(code, ...args) {
    return exits(code, this.alice, ...args);
  }

  /** Submits a run without following it, and returns its ID. */
  async submit(...args) {
    return runIn(await this.exits(0, 'run', ...args, '--on', 'prod', '--detach'));
  }

  /** Submits payments.lua, and returns the run's ID when it is inside its first payment. */
  async submitHeld(parameters) {
    await this.chain.hold();
    const run = await this.submit('payments.lua', ...this.chain.batch(parameters));
    await this.chain.waitForPayment();
    return run;
  }

  /** Waits until the output of `runbook status` matches. */
  async shows(run, pattern) {
    let output;
    await waitUntil(async () => {
      ({ output } = await this.alice.runbook('status', run));
      return pattern.test(output.replace(/\s+/g, ' '));
    }, { ...CLUSTER_WAIT, describe: () => `${pattern} is not in:\n${output}` });
  }

  async reaches(run, state) {
    let stdout;
    await waitUntil(async () => {
      ({ stdout } = await this.alice.runbook('status', run, '--output', 'json'));
      return JSON.parse(stdout).state === state;
    }, { ...CLUSTER_WAIT, describe: () => `${run} is not ${state}: ${stdout}` });
  }
}

function unlessGone(action) {
  try {
    return action();
  } catch (error) {
    if (!['ENOENT', 'ESRCH', 'EACCES'].includes(error.code)) throw error;
    return undefined;
  }
}

/**
 * Sends SIGKILL to the 'engine' of an allocation, or to all processes of its 'task'. Returns false if there were none.
 * The cluster has its own PID namespace, so /proc shows only its processes.
 */
export function kill({ ID }, target) {
  const read = (pid, file) => unlessGone(() => fs.readFileSync(`/proc/${pid}/${file}`, 'utf8').split('\0')) ?? [];
  const task = fs.readdirSync('/proc').filter((pid) => Number(pid) && read(pid, 'environ').includes(`NOMAD_ALLOC_ID=${ID}`));
  const parent = (pid) => /^PPid:\s(\d+)/m.exec(read(pid, 'status')[0])?.[1];
  const isJob = (pid) => read(pid, 'cmdline')[1] === 'job';
  const victims = target === 'task' ? task : task.filter((pid) => isJob(pid) && isJob(parent(pid)));
  return victims.filter((pid) => unlessGone(() => process.kill(Number(pid), 'SIGKILL'))).length > 0;
}
