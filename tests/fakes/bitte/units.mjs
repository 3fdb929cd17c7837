// The services of a cluster's core machines, as systemd and consul show them: what they need, how long they take, and how they
// fail. It starts no process. Times are seconds.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';

// In the order in which they can start. A daemon runs on; the others do their work once. `first`: on core-1 alone.
const services = {
  'secret-certs': {},
  'secret-consul-server': {},
  'secret-nomad-server': {},
  consul: { daemon: true, needs: ['secret-certs', 'secret-consul-server'] },
  'consul-policies': { needs: ['consul'], cluster: true },
  'consul-initial-tokens': { needs: ['consul-policies'], cluster: true, first: true },
  vault: { daemon: true, needs: ['secret-certs', 'consul-policies'], cluster: true },
  'vault-bootstrap': {
    needs: ['consul-initial-tokens', 'vault'],
    first: true,
    marks: ['/var/lib/vault/.bootstrap-done'],
  },
  'vault-setup': { needs: ['vault-bootstrap'], first: true },
  nomad: { daemon: true, needs: ['secret-nomad-server', 'consul-policies', 'vault'] },
  'nomad-bootstrap': {
    needs: ['vault-bootstrap', 'nomad'],
    first: true,
    marks: ['/var/lib/nomad/bootstrap.token', '/var/lib/nomad/.bootstrap-done'],
  },
  'nomad-namespaces': { needs: ['nomad-bootstrap'], first: true },
  'nomad-acl': { needs: ['nomad-bootstrap'], first: true },
  'vault-acl': { needs: ['vault-bootstrap', 'nomad-acl'], first: true },
};

const says = {
  refused: (need) => `Error: ${need} does not answer: connection refused`,
  leaderless: 'Unexpected response code: 500 (No cluster leader)',
  withoutAcls: 'Unexpected response code: 401 (ACL support disabled)',
  broken: 'panic: out of order',
};

/// The consul servers of a cluster. `say` gets a line whenever their quorum is lost.
export class Consul {
  constructor(say) {
    this.say = say;
    this.servers = new Map(); // name → { address, runs, joined }
    this.hadLeader = false;
  }

  /// A server joins some seconds after it has started; until then it counts for nothing. The first leader needs three.
  async begins(name, address, joinsAfter) {
    const its = { address, runs: true, joined: false };
    this.servers.set(name, its);
    if (joinsAfter > 0) await sleep(joinsAfter * 1000, undefined, { ref: false });
    its.joined = its.runs;
    this.hadLeader ||= this.peers().length >= 3;
  }

  ends(name) {
    if (!this.runs(name)) return;
    const had = this.hasLeader();
    Object.assign(this.servers.get(name), { runs: false, joined: false });
    const down = [...this.servers.keys()].filter((one) => !this.peers().includes(one));
    if (had && !this.hasLeader()) this.say(`quorum lost: ${down.sort().join(' ')}`);
  }

  /// A machine that is no more.
  forgets(name) {
    this.ends(name);
    this.servers.delete(name);
  }

  runs(name) {
    return Boolean(this.servers.get(name)?.runs);
  }
  peers() {
    return [...this.servers.keys()].filter((name) => this.servers.get(name).joined);
  }
  hasLeader() {
    return this.hadLeader && this.peers().length > this.servers.size / 2;
  }
}

/// The units of one machine. `told()` says how they behave (README.md), `mark(path, text)` makes a file there, and
/// `hasSystem()` says whether it has switched to one. `hasAcls()` is false if that system disables Consul's ACLs.
export class Units {
  constructor(name, { address, consul, told, mark, hasSystem, hasAcls = () => true }) {
    Object.assign(this, { name, address, consul, told, mark, hasSystem, hasAcls, all: new Map() });
  }

  /// What the first system of a core machine brings.
  install() {
    if (this.all.size > 0 || !this.name.startsWith('core-')) return;
    for (const [unit, its] of Object.entries(services)) {
      if (its.first && this.name !== 'core-1') continue;
      this.all.set(unit, { ...its, unit, state: 'inactive', result: 'success', restarts: 0, failed: 0, log: [] });
    }
  }

  /// With or without ".service"; undefined if systemd does not know it.
  find(unit) {
    return this.all.get(unit.replace(/\.service$/, ''));
  }

  /// Why it fails this time, if it does.
  reason(its, isSettled) {
    const missing = its.needs?.find((need) => this.find(need) && this.find(need).state !== 'active');
    if (missing) return says.refused(missing);
    if (its.cluster && !isSettled && !this.consul.hasLeader()) return says.leaderless;
    if (its.unit === 'consul-policies' && !this.hasAcls()) return says.withoutAcls;
    if (its.unit === 'nomad-bootstrap' && this.told().awaits_nomad_token) return says.leaderless;
    const fails = this.told().fails?.[its.unit];
    if (!fails || its.failed >= (fails.times ?? Infinity)) return undefined;
    its.failed++;
    return fails.says ?? says.broken;
  }

  /// Starts all that does not run, one after the other. Resolves when each has been tried once.
  async startAll() {
    const all = [...this.all.values()].filter(({ state }) => state !== 'active');
    for (const its of all) its.waits = true;
    for (const its of all) if (its.state !== 'active') await this.start(its);
  }

  /// As they stand on a machine that has run for long: what fails has failed for good.
  settle() {
    this.install();
    for (const its of this.all.values()) this.comes(its, this.reason(its, true), { gives_up: true, joins_after: 0 });
  }

  /// Resolves when it runs or has failed: true or false.
  async start(its) {
    const started = (its.started = Symbol(its.unit));
    Object.assign(its, { state: 'activating', waits: false });
    await sleep((this.told().takes ?? 0.1) * 1000);
    if (its.started === started) this.comes(its, this.reason(its), this.told());
    return its.state === 'active';
  }

  comes(its, reason, { joins_after: joinsAfter = 3, restarts_after: restartsAfter = 1, gives_up: givesUp }) {
    its.id = randomUUID().replaceAll('-', '');
    if (reason) {
      its.log.push(reason, `${its.unit}.service: Main process exited, code=exited, status=1/FAILURE`);
      Object.assign(its, { state: givesUp ? 'failed' : 'waiting', result: 'exit-code' });
      if (!givesUp) this.startLater(its, restartsAfter);
      return;
    }
    its.log.push(`Started ${its.unit}.service.`);
    Object.assign(its, { state: 'active', result: 'success', since: new Date() });
    if (its.unit === 'consul') this.consul.begins(this.name, this.address, joinsAfter);
    for (const path of its.marks ?? []) this.mark(path, path.endsWith('token') ? `${this.told().nomad_token ?? randomUUID()}\n` : '');
  }

  async startLater(its, seconds) {
    const { started } = its;
    await sleep(seconds * 1000, undefined, { ref: false });
    if (its.started !== started) return;
    its.restarts++;
    await this.start(its);
  }

  stop(its) {
    Object.assign(its, { started: undefined, state: 'inactive', waits: false });
    if (its.unit === 'consul') this.consul.ends(this.name);
  }

  /// The machine is gone.
  end() {
    for (const its of this.all.values()) its.started = undefined;
    this.consul.forgets(this.name);
  }
}
