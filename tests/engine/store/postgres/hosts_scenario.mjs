// The hosts, lease times and recipe fragments of hosts_test.mjs.
import * as fs from 'node:fs';

import { waitUntil } from '../../../support/wait.mjs';
import { Site } from './hosts.mjs';

export const [DURATION, OUTAGE, GRACE] = [2000, 5000, 1000];
export const SHORT = { RUNBOOK_LEASE_DURATION: `${DURATION}ms`, RUNBOOK_LEASE_OUTAGE: `${OUTAGE}ms`, RUNBOOK_LEASE_GRACE: `${GRACE}ms` };
export const LONG_OUTAGE = { ...SHORT, RUNBOOK_LEASE_OUTAGE: '10m' };
export const JSON_OUTPUT = ['--no-input', '--output', 'json'];

// /srv/ledger lists the side effects. `work` runs until /srv/go exists, and touches /srv/alive meanwhile.
const HEAD = `local fs, process = require 'fs', require 'process'
local function sh(script, options)
  process.run { 'sh', '-c', 'umask 0; ' .. script, idempotent = (options or {}).idempotent, grace = (options or {}).grace }
end
local function effect(name) return ('echo %s >> /srv/ledger'):format(name) end
local work = 'until [ -e /srv/go ]; do : > /srv/alive; sleep 0.1; done; ' .. effect 'work'
local stubborn = 'trap "" INT TERM; ' .. work
local probed = { evidence = 'remote', probe = function()
  return fs.exists '/srv/ledger' and outcome.done(true) or outcome.not_done()
end }
`;
export const PROBED_WORK = `step('work', probed, function() sh(work) end)`;

/** Three hosts with one recipe, which host `a` starts. */
export class Scenario extends Site {
  static async create(t, database, recipe, { env = SHORT, files = {} } = {}) {
    const site = new Scenario(t, database, env);
    [site.a, site.b, site.c] = await site.addHosts(['a', 'b', 'c'], { 'recipe.lua': HEAD + recipe, ...files });
    return site;
  }

  /** Starts the run, and returns its Invocation once `isReady`; by default, once `work` is running. */
  async begin(isReady = () => this.exists('shared/alive')) {
    const owner = this.a.start(['run', 'recipe.lua', ...JSON_OUTPUT]);
    await owner.reaches(() => owner.events.length > 0 && isReady(owner));
    this.run = owner.events[0].run;
    return owner;
  }

  resume(host, ...args) {
    return host.start(['resume', this.run, ...JSON_OUTPUT, ...args]);
  }

  get ledger() {
    return this.lines('shared/ledger');
  }

  /** The time at which `work` was last running. */
  get lastAlive() {
    return fs.statSync(this.path('shared/alive')).mtimeMs;
  }

  go() {
    this.write('shared/go', '');
  }

  /** Waits for a takeover, and returns the time by which the lost session's commands must have ended. */
  deadline() {
    const query = `SELECT extract(epoch FROM stop_by) * 1000 FROM runbook.lost_session WHERE run = '${this.run}'`;
    return waitUntil(async () => Number(await this.database.sql(query)), { seconds: 60, every: 0.2, describe: () => 'the run was not taken over' });
  }
}
