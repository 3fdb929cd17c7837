// Eight runs at a time make payments from one key and once calls, on several hosts, under random faults.
//
// CAMPAIGN_FAULTS: the number of faults (default: 100, scaled by RUNBOOK_SHARE). RUNBOOK_SEED: selects the side
// effects, faults and hosts. The timing of processes is not reproducible.
// CAMPAIGN_LOG: a file that gets the output of every process.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { Random, seed } from '../../../support/random.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { Ledger } from './campaign_ledger.mjs';
import { CampaignRun, hasOpenCall, isHealthy } from './campaign_run.mjs';
import { ADDRESS, isolate, Site, startDatabase } from './hosts.mjs';

isolate();

const FAULTS = Number(process.env.CAMPAIGN_FAULTS ?? Math.max(20, Number(process.env.RUNBOOK_SHARE ?? 100)));
const PROCESSES = 8;
const HOSTS = 6;
const MOST_UNHEALTHY_HOSTS = 3;
const LEASE = { DURATION: 1000, OUTAGE: 700, GRACE: 500 };
const DEADLINE = LEASE.DURATION + LEASE.OUTAGE + LEASE.GRACE;
const OTHER_WRITES = ['take_run', 'admit_run', 'renew_run', 'release_run', 'take_lease', 'write_changes'];
const FILE_TIME_RESOLUTION = 20;
const EVENT = { sessionStarted: 2, callBegun: 12 };
const RUN_OK = 7;

const source = (name) => fs.readFileSync(new URL(name, import.meta.url), 'utf8');

/** `inject` gets the invocation that owns a live run. It calls `hit` if the fault has happened, and repairs it. */
const FAULT_KINDS = {
  'engine killed': {
    weight: 24,
    inject({ victim, hit }) {
      victim.isKilled = victim.signal('SIGKILL');
      if (victim.isKilled) hit();
    },
  },
  'host killed': {
    weight: 12,
    disablesHost: true,
    async inject({ victim: { host }, hit }) {
      hit();
      await host.powerOff();
      await host.powerOn();
    },
  },
  'host frozen past the deadline': {
    weight: 10,
    disablesHost: true,
    async inject({ victim: { host }, hit, random }) {
      host.freeze();
      hit();
      await sleep(DEADLINE + 50 + random.below(1450));
      await host.thaw();
    },
  },
  'partition': {
    weight: 14,
    disablesHost: true,
    async inject({ victim: { host }, hit, random }) {
      host.partition(random.pick([ADDRESS.database], [ADDRESS.database, ADDRESS.chain]));
      hit();
      await sleep(300 + random.below(DEADLINE + 700));
      host.heal();
    },
  },
  'commit acknowledgement lost': {
    weight: 26,
    inject({ victim: { host }, hit, random, campaign }) {
      const write = random.fraction() < 0.6 ? 'append' : random.pick(...OTHER_WRITES);
      // This stays armed until the host makes such a write, so it is not awaited.
      campaign.proxies.get(host).dropAcknowledgement(new RegExp(`runbook\\.${write}\\(`))
        .then(() => campaign.owners().some((owner) => owner.host === host) && hit());
    },
  },
  'response of chain or service lost': {
    weight: 11,
    async inject({ victim: { host }, hit, campaign }) {
      if (await campaign.ledger.loseResponse(host)) hit();
    },
  },
  'PostgreSQL restarted': {
    weight: 3,
    async inject({ hit, campaign }) {
      if (campaign.isRestarting) return;
      campaign.isRestarting = true;
      hit();
      await campaign.database.restart('immediate');
      campaign.isRestarting = false;
    },
  },
};

class Campaign {
  ledger = new Ledger();
  proxies = new Map();
  runs = [];
  hasFailed = false;
  isRestarting = false;
  faultsInCalls = 0;
  summary = { faults: {}, operator: {}, exits: {} };
  #active = new Set();
  #faults = 0;
  #errors = [];

  async start(t) {
    this.database = await startDatabase(t, { fsync: true });
    await this.database.sql(source('campaign_audit.sql'));
    const lease = Object.entries(LEASE).map(([name, milliseconds]) => [`RUNBOOK_LEASE_${name}`, `${milliseconds}ms`]);
    const site = new Site(t, this.database, Object.fromEntries(lease));
    const files = { 'campaign.lua': source('campaign.lua'), 'made/.keep': '' };
    const names = ['desk', ...Array(HOSTS).fill('worker')];
    [this.desk, ...this.hosts] = await site.addHosts(names, files, await this.ledger.start(site));
    this.ledger.hosts = this.hosts;
    for (const host of this.hosts) {
      const proxied = await this.database.proxy({ listen: ADDRESS.database });
      host.env.RUNBOOK_STATE = proxied.url(host.user);
      this.proxies.set(host, proxied.faults);
    }
  }

  count(table, name) {
    this.summary[table][name] = (this.summary[table][name] ?? 0) + 1;
  }

  owners() {
    return [...this.#active].map(({ owner }) => owner).filter(Boolean);
  }

  get #isOver() {
    return this.hasFailed || this.#faults >= FAULTS;
  }

  /** Stops the campaign if `work` fails. execute() throws the first error. */
  #watch(work) {
    return work.catch((error) => {
      this.hasFailed = true;
      this.#errors.push(error);
    });
  }

  async execute() {
    const slots = Array.from({ length: PROCESSES }, () => this.#executeRuns());
    await Promise.all([this.#injectFaults(), ...slots].map((work) => this.#watch(work)));
    if (this.hasFailed) throw this.#errors[0];
    for (const run of this.runs) await run.checkExits();
  }

  async #executeRuns() {
    while (!this.#isOver) {
      const name = `run-${this.runs.length + 1}`;
      const run = new CampaignRun(this, name, new Random(seed, name));
      this.runs.push(run);
      this.#active.add(run);
      await run.finish();
      this.#active.delete(run);
    }
  }

  async #injectFaults() {
    const random = new Random(seed, 'faults');
    const kinds = Object.entries(FAULT_KINDS).flatMap(([name, { weight }]) => Array(weight).fill(name));
    const injections = [];
    while (!this.#isOver) {
      await sleep(random.below(400));
      await waitUntil(() => this.#isOver || this.owners().length > 0, { describe: () => 'no run is executing steps' });
      const name = random.pick(...kinds);
      // Without this, most faults would hit runs that only wait for their turn to pay.
      const inCall = () => this.owners().filter(hasOpenCall);
      const prefersCall = random.fraction() < 0.85;
      const giveUpAt = performance.now() + 1000;
      if (prefersCall) await waitUntil(() => inCall().length > 0 || performance.now() > giveUpAt);
      const victim = random.pick(...(prefersCall && inCall().length > 0 ? inCall() : this.owners()));
      const isCrowded = this.hosts.filter((host) => !isHealthy(host)).length >= MOST_UNHEALTHY_HOSTS;
      if (this.#isOver || !victim || (FAULT_KINDS[name].disablesHost && isCrowded)) continue;
      const hit = () => {
        if (hasOpenCall(victim)) this.faultsInCalls++;
        this.#faults++;
        this.count('faults', name);
      };
      const fault = { victim, hit, campaign: this, random: new Random(seed, 'fault', injections.length) };
      injections.push(this.#watch((async () => FAULT_KINDS[name].inject(fault))()));
    }
    await Promise.all(injections);
  }

  async rows(query) {
    return JSON.parse(await this.database.sql(`SELECT coalesce(json_agg(q), '[]') FROM (${query}) q`));
  }
}

test(`${FAULTS} faults, RUNBOOK_SEED=${seed}`, async (t) => {
  const campaign = new Campaign();
  await campaign.start(t);
  const { ledger, runs, desk } = campaign;
  t.after(() => process.env.CAMPAIGN_LOG && fs.writeFileSync(process.env.CAMPAIGN_LOG, runs.map((run) => run.log()).join('')));
  const payments = () => ledger.effects.filter(({ kind }) => kind === 'payment').length;

  await t.test('all runs finish', async () => {
    await campaign.execute();
    // A process that is killed before its first event leaves an empty run.
    const listed = await campaign.rows(`SELECT convert_from(once_for, 'UTF8') AS name, state FROM runbook.run WHERE head > 0`);
    assert.deepEqual(listed.map(({ name, state }) => [name, state]).sort(), runs.map(({ name }) => [name, RUN_OK]).sort());
  });

  await t.test('no side effect is doubled or lost', async () => {
    const wrong = [];
    for (const effect of ledger.effects) {
      const count = await ledger.count(effect);
      if (count > 1 || (count === 0 && !campaign.hasFailed)) wrong.push(`${effect.name} (${effect.kind}): ${count} times`);
    }
    assert.deepEqual(wrong, []);
    if (!campaign.hasFailed) assert.equal(await ledger.transactionCount(), payments());
  });

  await t.test('no write is accepted with a stale token', async () => {
    assert.deepEqual(await campaign.rows(`SELECT function, count(*) FROM audit.write WHERE token <> current_token GROUP BY 1`), []);
  });

  if (campaign.hasFailed) return; // engines are still writing, so the journals would not match the ledger

  // Each event with the append that wrote it.
  const events = await campaign.rows(`SELECT j.run, j.sequence, j.type, j.step, w.token, w.host, extract(epoch FROM w.time) * 1000 AS time
    FROM runbook.journal j LEFT JOIN (SELECT *, lag(head, 1, 0) OVER (PARTITION BY run ORDER BY id) AS previous
      FROM audit.write WHERE function = 'append') w ON w.run = j.run AND j.sequence > w.previous AND j.sequence <= w.head
    ORDER BY j.run, j.sequence`);

  await t.test('each event is written by the process that took the run last', () => {
    assert.ok(events.length > 0);
    const sessions = new Map();
    for (const [index, event] of events.entries()) {
      const previous = events[index - 1]?.run === event.run ? events[index - 1] : { token: 1, sequence: 0 };
      if (event.type === EVENT.sessionStarted) sessions.set(event.run, event.token);
      const isOrdered = event.token >= previous.token && event.sequence === previous.sequence + 1;
      const isInSession = event.type !== EVENT.callBegun || event.token === sessions.get(event.run);
      assert.ok(isOrdered && isInSession, JSON.stringify([previous, event]));
    }
  });

  // A superseded session may complete a call that it has recorded. It must not start another one.
  await t.test('each side effect follows a call that its host has recorded', () => {
    const calls = events.filter(({ type }) => type === EVENT.callBegun);
    for (const { name } of ledger.effects) {
      const own = calls.filter(({ step }) => step === `effects/${name}/act`);
      for (const { host, time } of ledger.entries(name)) {
        const isCause = (call) => ['', call.host].includes(host) && call.time <= time + FILE_TIME_RESOLUTION;
        assert.ok(own.some(isCause), `${name} by ${host} at ${time}: ${JSON.stringify(own)}`);
      }
    }
  });

  await t.test('all hash chains verify', async () => {
    assert.match(await desk.exits(0, 'doctor'), new RegExp(`\\b${events.length} events, all hash chains intact`));
  });

  const [{ stale }] = await campaign.rows('SELECT last_value AS stale FROM audit.stale_attempts');
  t.diagnostic(`${runs.length} runs, ${ledger.effects.length} side effects (${payments()} payments)`);
  t.diagnostic(`${campaign.faultsInCalls} faults during an open call, ${stale} writes attempted with a stale token`);
  for (const [table, counts] of Object.entries(campaign.summary)) {
    t.diagnostic(`${table}: ${Object.values(counts).reduce((sum, count) => sum + count, 0)}`);
    for (const [name, count] of Object.entries(counts).sort()) t.diagnostic(`${String(count).padStart(7)}  ${name}`);
  }
});
