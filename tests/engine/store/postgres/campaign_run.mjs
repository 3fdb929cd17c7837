// One run of the campaign, and the truthful operator who resumes it until it has finished.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import { waitUntil } from '../../../support/wait.mjs';

const EXIT = { ok: 0, unknown: 11, locked: 20, store: 50 };
const CRASHES = [70, 'SIGABRT', 'SIGBUS', 'SIGSEGV'];
const EFFECTS = 24;
const MOST_IDLE_SECONDS = 120;

export const isHealthy = (host) => host.boot !== undefined && !host.isFrozen && !host.isPartitioned;

/** Returns whether the invocation has begun a once call that it has not ended. */
export function hasOpenCall({ events }) {
  const ended = new Set(events.filter(({ type }) => type === 'call.ended').map(({ call }) => call));
  return events.some(({ type, seq }) => type === 'call.begun' && !ended.has(seq));
}

const hasEvent = (invocation, type) => invocation.events.some((event) => event.type === type);
const diedWithHost = (invocation) => invocation.boot !== invocation.host.boot && !hasEvent(invocation, 'session.ended');

export class CampaignRun {
  id;
  invocations = [];
  #campaign;
  #random;
  #effects;
  #parameters;

  /** `campaign` has the hosts, the ledger, the operator's own host `desk`, and count(), which adds to the summary. */
  constructor(campaign, name, random) {
    this.name = name;
    this.#campaign = campaign;
    this.#random = random;
    this.#effects = Array.from({ length: EFFECTS }, () => campaign.ledger.plan(random));
    const parameters = { name, effects: JSON.stringify(this.#effects), jobs: random.pick(1, 1, 3) };
    this.#parameters = Object.entries(parameters).flatMap(([key, value]) => ['-p', `${key}=${value}`]);
  }

  /** Returns the invocation that is executing steps undisturbed, if there is one. */
  get owner() {
    const start = (invocation) => invocation.events.find(({ type }) => type === 'session.started')?.seq ?? 0;
    const last = this.invocations.reduce((best, other) => (start(other) > start(best) ? other : best), this.invocations[0]);
    const isLive = last && !last.hasEnded && !last.isKilled && hasEvent(last, 'step.started') && !hasEvent(last, 'session.ended');
    return isLive && isHealthy(last.host) ? last : undefined;
  }

  async finish() {
    for (;;) {
      const invocation = await this.#start();
      // A late --host-gone would be a lie about the next session, so that one waits for it.
      const mayLeave = () => !invocation.args.includes('--host-gone') || hasEvent(invocation, 'session.started');
      await this.#wait(() => invocation.hasEnded || (!isHealthy(invocation.host) && mayLeave()));
      if (!invocation.hasEnded) {
        await sleep(this.#random.below(1000));
        continue;
      }
      await this.#check(invocation);
      if (invocation.code === EXIT.ok) break;
      if (invocation.code === EXIT.unknown) await this.#settle();
      if (invocation.code === EXIT.store) await this.#wait(() => !this.#campaign.isRestarting);
      if (invocation.code === EXIT.locked) await Promise.all([sleep(100), this.#wait(() => !this.owner)]);
    }
  }

  /** Waits for the processes that were left behind, and checks how each has ended. */
  async checkExits() {
    await this.#wait(() => !this.#canAct());
    for (const invocation of this.invocations) {
      await this.#check(invocation);
      this.#campaign.count('exits', invocation.code ?? 'killed');
    }
  }

  log() {
    return this.invocations.map(({ host, args, code, output }) => `== ${this.name} on ${host.name}, exit ${code}: ${args.join(' ')}\n${output}`).join('');
  }

  async #check(invocation) {
    await invocation.ended;
    const exit = invocation.signalCode ?? invocation.code;
    const isExpected = invocation.isKilled ? !CRASHES.includes(exit) : Object.values(EXIT).includes(exit);
    assert.ok(isExpected, `unexpected exit ${exit}: ${invocation}`);
  }

  #canAct() {
    for (const invocation of this.invocations) invocation.isOver ||= !invocation.canAct();
    return this.invocations.some(({ isOver }) => !isOver);
  }

  async #wait(condition) {
    const describe = () => `${this.name} is stuck:\n${this.invocations.filter(({ hasEnded }) => !hasEnded).join('\n')}`;
    await waitUntil(() => this.#campaign.hasFailed || condition(), { seconds: MOST_IDLE_SECONDS, describe });
    assert.ok(!this.#campaign.hasFailed, 'another part of the campaign has failed');
  }

  async #start() {
    this.id ??= this.invocations.flatMap(({ events }) => events).find(({ run }) => run)?.run;
    const command = this.id ? ['resume', this.id] : ['run', 'campaign.lua', '--once-for', this.name, ...this.#parameters];
    const previous = this.invocations.at(-1);
    const isHostGone = this.id && diedWithHost(previous) && !this.#canAct() && this.#random.fraction() < 0.6;
    if (isHostGone) this.#campaign.count('operator', '--host-gone');
    if (this.invocations.some(({ hasEnded }) => !hasEnded)) this.#campaign.count('operator', 'resume while an earlier engine is alive');
    await this.#wait(() => this.#campaign.hosts.some(isHealthy));
    const host = this.#random.pick(...this.#campaign.hosts.filter(isHealthy));
    // No step reads the files of earlier steps.
    const options = ['--no-input', '--output', 'json', '--accept-files', ...(isHostGone ? ['--host-gone'] : [])];
    const invocation = host.start([...command, ...options], { checkout: this.#random.pick(1, 2) });
    this.invocations.push(invocation);
    return invocation;
  }

  /** Runs a command on the operator's host. Returns undefined if the run is locked or the database is down. */
  async #operate(...args) {
    const invocation = this.#campaign.desk.start(args);
    const { code, stdout } = await invocation.ended;
    assert.ok([EXIT.ok, EXIT.locked, EXIT.store].includes(code), `unexpected exit ${code}: ${invocation}`);
    return code === EXIT.ok ? stdout : undefined;
  }

  async #settle() {
    await this.#wait(() => !this.#canAct());
    this.id ??= this.invocations.at(-1).events[0].run;
    const status = await this.#operate('status', this.id, '--all', '--output', 'json');
    if (status === undefined) return;
    const { steps, open } = JSON.parse(status);
    const isUnknown = (path) => steps.some((step) => step.path === path && step.state === 'unknown');
    for (const { step } of open.filter((call) => isUnknown(call.step))) {
      const effect = this.#effects.find(({ name }) => step === `effects/${name}/act`);
      assert.notEqual(effect.kind, 'payment', `a payment must settle by itself: ${this.invocations.at(-1)}`);
      const verdict = (await this.#campaign.ledger.count(effect)) > 0 ? 'call-done' : 'not-done';
      if ((await this.#operate('mark', this.id, step, verdict, '--reason', 'counted')) === undefined) return;
      this.#campaign.count('operator', `mark ${verdict}`);
    }
  }
}
