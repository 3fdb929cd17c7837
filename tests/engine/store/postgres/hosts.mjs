// Simulated hosts. Each has its own network, host name, processes, boot ID, user, home directory and clocks.
// They reach nothing but the test's own servers. Needs root.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { Project, runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { STATE_KEY, startPostgres } from '../../../support/postgres.mjs';
import { shiftedClock } from './shifted_clock.mjs';

/** The addresses of the test's servers. A partition can cut a host off from each of them separately. */
export const ADDRESS = { database: '10.37.0.1', chain: '10.37.0.2', service: '10.37.0.3' };

const USERS = ['alice', 'bob', 'carol'];
const CLOCK_OFFSETS = [180, -300, 20].map((minutes) => minutes * 60_000);
const FIRST_UID = 2001;

// The first process of a host.
const BOOT = `hostname "$1"
mount --bind "hosts/$1/boot_id" /proc/sys/kernel/random/boot_id
mount --bind passwd /etc/passwd
mount --no-canonicalize --bind "hosts/$1/home" /home
mount --no-canonicalize --bind tools /opt
mount --no-canonicalize --bind shared /srv
mount -t tmpfs none /tmp
echo booted
while :; do sleep 3600 & wait; done`;

let hostCount = 0;

function ip(commands, ...options) {
  execFileSync('ip', [...options, '-batch', '-'], { input: commands.join('\n') });
}

/** Runs the calling test file again in private namespaces, and exits with its status. Returns only in there. */
export function isolate() {
  if (process.env.RUNBOOK_TEST_ISOLATED === undefined) {
    const unshare = ['unshare', '--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
    // The shell stays as the first process, to reap orphans.
    const node = ['sh', '-c', '"$@"; exit $?', 'sh', process.execPath, ...process.execArgv, ...process.argv.slice(1)];
    const env = { ...process.env, RUNBOOK_TEST_ISOLATED: '1' };
    process.exit(spawnSync('setpriv', ['--pdeathsig', 'KILL', ...unshare, ...node], { stdio: 'inherit', env }).status ?? 1);
  }
  assert.equal(process.ppid, 1, 'RUNBOOK_TEST_ISOLATED must not be set by hand');
  execFileSync('mount', ['-t', 'tmpfs', 'none', '/run']);
  const addresses = Object.values(ADDRESS).map((address) => `address add ${address}/32 dev lo`);
  // The rules of a partition must come before the local routes.
  ip(['link set lo up', ...addresses, 'rule add preference 100 lookup local', 'rule delete preference 0']);
}

/** Starts PostgreSQL where hosts can reach it. */
export function startDatabase(t, options = {}) {
  // The server does not notice connections that were abandoned during a partition.
  const settings = { max_connections: 300, idle_session_timeout: '1min' };
  return startPostgres(t, { listen: ADDRESS.database, hba: ['host all all 10.36.0.0/14 trust'], settings, ...options });
}

/** Returns the result of `action`, or undefined if the process that it inspects or signals has ended. */
function unlessGone(action) {
  try {
    return action();
  } catch (error) {
    if (!['ENOENT', 'ESRCH', 'EACCES'].includes(error.code)) throw error;
    return undefined;
  }
}

function childOf(pid) {
  return Number(unlessGone(() => fs.readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'))?.split(' ')[0]) || undefined;
}

function signal(pids, name) {
  for (const pid of pids) unlessGone(() => process.kill(pid, name));
}

/** One `runbook` process on a host. */
class Invocation {
  id = randomUUID();
  /** Whether the test has killed it, or its host. */
  isKilled = false;
  #started;
  #parsed = 0;
  #events = [];

  constructor(host, args, start) {
    Object.assign(this, { host, args, boot: host.boot });
    this.#started = start(this.id);
    this.ended = this.#started.ended;
  }

  get output() { return this.#started.output; }
  get hasEnded() { return this.#started.hasEnded; }
  /** The exit code; null if it was killed. */
  get code() { return this.#started.child.exitCode; }
  /** The name of the signal that ended it, or null. */
  get signalCode() { return this.#started.child.signalCode; }
  /** The process outside the host that waits for the engine. */
  get parent() { return this.#started.child.pid; }

  /** The events printed so far, with `--output json`. */
  get events() {
    const end = this.#started.stdout.lastIndexOf('\n') + 1;
    const lines = this.#started.stdout.slice(this.#parsed, end).split('\n').filter(Boolean);
    this.#events.push(...lines.map((line) => JSON.parse(line)));
    this.#parsed = end;
    return this.#events;
  }

  /** Signals the engine alone. Returns false if it is not running. */
  signal(name) {
    const pid = this.hasEnded ? undefined : childOf(this.parent);
    if (pid) signal([pid], name);
    if (pid && name === 'SIGCONT') signal([this.parent], name); // nsenter stops when its child does
    return pid !== undefined;
  }

  /** Returns whether the engine or one of its commands still exists. */
  canAct() {
    if (!this.hasEnded) return true;
    const isOwn = (pid) => unlessGone(() => fs.readFileSync(`/proc/${pid}/environ`, 'latin1'))?.includes(this.id);
    return this.boot === this.host.boot && this.host.processes().some(isOwn);
  }

  /** Waits for `condition`, which must become true while the engine is running. Returns its value. */
  reaches(condition) {
    return waitUntil(() => condition(this), { seconds: 60, process: this.#started, describe: () => `${condition} is false on ${this.host.name}` });
  }

  /** Checks the exit code, and returns the output. */
  async exits(code) {
    await waitUntil(() => this.hasEnded, { seconds: 60, process: this.#started });
    const ended = await this.ended;
    assert.equal(ended.code, code, `expected exit ${code}, got ${ended.code}: ${this}`);
    return ended.output;
  }

  toString() {
    return `${this.host.name}$ runbook ${this.args.join(' ')}\n${this.output.slice(-3000)}`;
  }
}

class Host {
  isFrozen = false;
  /** The boot ID; undefined while the host is down. */
  boot;
  #site;
  #index = ++hostCount;
  #machine;
  #init;
  #namespace;
  #invocations = new Set();
  #rules = [];

  constructor(site, name, { user, clockOffset, env }) {
    Object.assign(this, { name: `${name}-${this.#index}`, user, clockOffset, address: `10.38.${this.#index}.2` });
    this.#site = site;
    this.uid = FIRST_UID + USERS.indexOf(user);
    this.env = {
      HOST_NAME: this.name, HOME: `/home/${user}`, PATH: '/opt:/usr/bin:/bin', LANG: 'C.UTF-8', RUNBOOK_STATE: site.database.url(user),
      RUNBOOK_PROJECT: site.id, RUNBOOK_STATE_KEY: STATE_KEY, LD_PRELOAD: '/opt/shifted_clock.so',
      CLOCK_OFFSET_SECONDS: clockOffset / 1000, ...site.hostEnvironment, ...env,
    };
    ip([`netns add ${this.name}`, `link add name host${this.#index} type veth peer name eth0 netns ${this.name}`,
      `address add 10.38.${this.#index}.1/24 dev host${this.#index}`, `link set host${this.#index} up`]);
    ip(['link set lo up', `address add ${this.address}/24 dev eth0`, 'link set eth0 up',
      `route add 10.37.0.0/24 via 10.38.${this.#index}.1`], '-netns', this.name);
  }

  /** Returns the path by which the test reaches a file in a checkout. Each host has the checkouts 1 and 2. */
  path(name, checkout = 1) {
    return this.#site.path(join('hosts', this.name, this.#directory(checkout), name));
  }

  #directory(checkout) {
    return `/home/${this.user}/${this.name}/checkout-${checkout}`;
  }

  /** Writes `files`, given as { name: content }, to both checkouts. */
  checkOut(files) {
    for (const checkout of [1, 2]) {
      for (const [name, content] of Object.entries({ '.git/HEAD': '', ...files })) {
        fs.mkdirSync(dirname(this.path(name, checkout)), { recursive: true });
        fs.writeFileSync(this.path(name, checkout), content);
      }
    }
    execFileSync('chown', ['-R', `${this.uid}:${this.uid}`, this.#site.path(`hosts/${this.name}/home/${this.user}`)]);
  }

  async powerOn() {
    const boot = randomUUID();
    this.#site.write(`hosts/${this.name}/boot_id`, `${boot}\n`);
    const uptime = String(this.#index * 100_000);
    this.#machine = this.#site.start('nsenter', `--net=/run/netns/${this.name}`, 'unshare', '--uts', '--mount', '--pid', '--time',
      '--boottime', uptime, '--monotonic', uptime, '--fork', '--kill-child', '--mount-proc', 'sh', '-ec', BOOT, 'sh', this.name);
    await waitUntil(() => this.#machine.stdout, { process: this.#machine });
    assert.equal(this.#machine.output, 'booted\n');
    this.#init = childOf(this.#machine.child.pid);
    this.#namespace = fs.readlinkSync(`/proc/${this.#init}/ns/pid`);
    this.boot = boot;
  }

  /** Kills all processes at once. The disk survives. */
  async powerOff() {
    if (this.boot === undefined) return;
    this.boot = undefined;
    for (const invocation of this.#invocations) invocation.isKilled = true;
    signal([this.#init], 'SIGKILL');
    // The host ends only when each nsenter has reaped its child, and one whose child was stopped stops itself.
    await waitUntil(() => {
      signal(this.#parents(), 'SIGCONT');
      return this.#machine.hasEnded && this.#parents().length === 0;
    }, { describe: () => `${this.name} is still running` });
    this.isFrozen = false;
  }

  /** Returns the test's pids of the host's processes, without the first one. */
  processes() {
    const isOwn = (pid) => pid !== this.#init && unlessGone(() => fs.readlinkSync(`/proc/${pid}/ns/pid`)) === this.#namespace;
    return fs.readdirSync('/proc').map(Number).filter((pid) => pid > 0 && isOwn(pid));
  }

  #parents() {
    return [...this.#invocations].filter(({ hasEnded }) => !hasEnded).map(({ parent }) => parent);
  }

  /** Stops all processes, like a closed laptop. The clocks continue. */
  freeze() {
    this.isFrozen = true;
    signal(this.#parents(), 'SIGSTOP');
    const stopped = new Set();
    for (let found; (found = this.processes().filter((pid) => !stopped.has(pid))).length > 0;) {
      signal(found, 'SIGSTOP');
      for (const pid of found) stopped.add(pid);
    }
  }

  async thaw() {
    // nsenter stops itself when it sees that its child has stopped, which may be just after the first round.
    for (let round = 0; round < 2; round++) {
      signal([...this.processes(), ...this.#parents()], 'SIGCONT');
      await sleep(50);
    }
    this.isFrozen = false;
  }

  /** Kills all processes without a reboot. */
  async killProcesses() {
    this.freeze();
    signal(this.processes().filter((pid) => unlessGone(() => fs.statSync(`/proc/${pid}`).uid) === this.uid), 'SIGKILL');
    await this.thaw();
  }

  get isPartitioned() {
    return this.#rules.length > 0;
  }

  /** Silently drops all packets between this host and `addresses`. */
  partition(addresses = [ADDRESS.database]) {
    this.#rules = addresses.flatMap((other) => [`from ${this.address} to ${other}`, `from ${other} to ${this.address}`]);
    ip(this.#rules.map((rule) => `rule add preference 10 ${rule} blackhole`));
  }

  heal() {
    ip(this.#rules.map((rule) => `rule delete preference 10 ${rule} blackhole`));
    this.#rules = [];
  }

  /** Starts runbook, and returns its Invocation. */
  start(args, { checkout = 1 } = {}) {
    const enter = ['nsenter', '--target', this.#init, '--net', '--uts', '--pid', '--mount', '--time', '--setuid', this.uid, '--setgid', this.uid];
    const variables = Object.entries(this.env).map(([name, value]) => `${name}=${value}`);
    const invocation = new Invocation(this, args, (id) => this.#site.start(...enter.map(String),
      'env', '-i', '-C', this.#directory(checkout), ...variables, `INVOCATION=${id}`, '/opt/runbook', ...args));
    this.#invocations.add(invocation);
    invocation.ended.then(() => this.#invocations.delete(invocation));
    return invocation;
  }

  /** Runs runbook, checks its exit code, and returns its output. */
  exits(code, ...args) {
    return this.start(args).exits(code);
  }
}

/** The hosts of one test. They share a project in `database`, and see the directory shared/ as /srv. */
export class Site extends Project {
  #hosts = [];

  constructor(t, database, hostEnvironment = {}) {
    super(t);
    Object.assign(this, { database, hostEnvironment });
    const accounts = USERS.map((user, index) => `${user}:x:${FIRST_UID + index}:${FIRST_UID + index}::/home/${user}:/bin/sh\n`);
    this.write('passwd', ['root:x:0:0::/root:/bin/sh\n', ...accounts].join(''));
    fs.mkdirSync(this.path('tools'));
    fs.mkdirSync(this.path('shared'));
    fs.chmodSync(this.path('shared'), 0o777);
    this.addTool(runbook, 'runbook');
    this.write('tools/shifted_clock.so', shiftedClock(), 0o755);
    this.defer(() => Promise.all(this.#hosts.map((host) => host.powerOff())));
  }

  /** Puts a program on the PATH of all hosts. */
  addTool(file, name) {
    const tool = this.path(`tools/${name}`);
    try {
      fs.linkSync(fs.realpathSync(file), tool);
    } catch (error) {
      if (error.code !== 'EXDEV') throw error;
      fs.copyFileSync(file, tool);
    }
  }

  /** Boots a host for each name, with `files` in its checkouts. Users and clocks differ from one host to the next. */
  addHosts(names, files, env = {}) {
    return Promise.all(names.map(async (name) => {
      const turn = this.#hosts.length % USERS.length;
      const host = new Host(this, name, { user: USERS[turn], clockOffset: CLOCK_OFFSETS[turn], env });
      this.#hosts.push(host);
      host.checkOut(files);
      await host.powerOn();
      return host;
    }));
  }

  /**
   * Serves HTTP at `address`, and returns the URL. `respond({ url, method, headers, body, from })` returns a Response,
   * or undefined to reset the connection.
   */
  async listen(address, respond) {
    const server = createServer(async (request, response) => {
      const { url, method, headers, socket: { remoteAddress: from } } = request;
      const body = await text(request).catch(() => undefined); // the client was killed before it had sent everything
      const reply = body === undefined ? undefined : await respond({ url, method, headers, body, from });
      if (reply === undefined) return response.destroy();
      const content = await reply.text();
      const kept = [...reply.headers].filter(([name]) => ['content-type', 'set-cookie'].includes(name));
      return response.writeHead(reply.status, kept.flat()).end(content);
    });
    server.keepAliveTimeout = 0;
    await once(server.listen(0, address), 'listening');
    this.defer(() => {
      server.close();
      server.closeAllConnections();
    });
    return `http://${address}:${server.address().port}`;
  }

  /** Makes a loopback server reachable at `address`. `intercept(request, forward)` returns as for listen(). */
  expose(address, target, intercept = (request, forward) => forward()) {
    return this.listen(address, (request) => {
      const headers = Object.entries(request.headers).filter(([name]) => ['content-type', 'cookie'].includes(name));
      return intercept(request, () => fetch(target + request.url, { method: request.method, headers, body: request.body || undefined }));
    });
  }
}
