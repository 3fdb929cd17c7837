// Runs that move between hosts with different users, paths and clocks, and the rules of a takeover.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { cache, top } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { rpc, start as startAnvil } from '../../../conformance/systems/eth.mjs';
import { Project as Crib } from '../../../recipes/crib/project.mjs';
import { PAYER, PAYER_KEY } from './campaign_ledger.mjs';
import { ADDRESS, isolate, startDatabase } from './hosts.mjs';
import { DURATION, GRACE, JSON_OUTPUT, LONG_OUTAGE, OUTAGE, PROBED_WORK, Scenario, SHORT } from './hosts_scenario.mjs';

isolate();

/** Allows for a busy machine, in milliseconds. */
const SLACK = 1500;

const database = await startDatabase({ after });

const scenario = (t, recipe, options) => Scenario.create(t, database, recipe, options);
const has = (type, step) => ({ events }) => events.some((event) => event.type === type && (!step || event.step === step));

function assertWithin(milliseconds, low, high) {
  assert.ok(milliseconds >= low && milliseconds <= high, `${Math.round(milliseconds)} ms is not between ${low} and ${high}`);
}

const WAITING = {
  async 'a database outage of 90 s interrupts no command'(t) {
    const recipe = `step('work', function() sh('echo early; ' .. work .. '; echo late') end) step('next', function() sh(effect 'next') end)`;
    const site = await Scenario.create(t, await startDatabase(t, { fsync: true }), recipe, { env: {} });
    const owner = await site.begin();
    await site.database.stop('immediate');
    await sleep(90_000);
    await site.database.start();
    assertWithin(Date.now() - site.lastAlive, -SLACK, SLACK);
    site.go();
    await owner.exits(0);
    assert.deepEqual(site.ledger, ['work', 'next']);
    assert.match(await site.b.exits(0, 'logs', site.run, 'work'), /early\n.*late\n/);
  },

  async 'an idle run is taken over within 20 s of a crash'(t) {
    const recipe = `step('first', function() sh(effect 'first') end)
      wait_until('go', { every = '200ms', timeout = '10m' }, function() return fs.exists '/srv/go' end)
      step('second', function() sh(effect 'second') end)`;
    const site = await scenario(t, recipe, { env: {} });
    await site.begin(has('step.started', 'go'));
    await site.a.exits(20, 'resume', site.run);
    await site.b.exits(20, 'resume', site.run);
    await site.a.powerOff();
    const crash = Date.now();
    site.go();
    await site.resume(site.b).exits(0);
    assertWithin(Date.now() - crash, 0, 20_000);
    assert.deepEqual(site.ledger, ['first', 'second']);
  },
};

const MOVING = {
  'a starts crib/01_deploy_contracts and is killed, b resumes, c follows the logs and approves': (t) => Crib.with({}, async (crib) => {
    const site = await scenario(t, `run_recipe('crib/01_deploy_contracts', {
        node_list = 'nodes.txt', ocr3_bytecode_file = 'OCR3Capability.bin', forwarder_bytecode_file = 'KeystoneForwarder.bin' })
      step('announce', function() sh('echo contracts are deployed; ' .. work) end)
      output { approver = gate('go live', { by = 'carol' }).by }
      step('publish', function() sh(effect 'publish') end)`);
    const { a, b, c } = site;
    let sent = 0;
    const url = await site.expose(ADDRESS.chain, crib.url, async ({ body }, forward) => {
      const response = await forward();
      if (body.includes('eth_sendRawTransaction') && ++sent === 2) await a.powerOff();
      return response;
    });
    const nodes = await Promise.all(crib.nodes.map((node) => site.expose(ADDRESS.service, node)));
    const artifact = (name) => [name, fs.readFileSync(join(top, 'tests/support/contracts/artifacts', name))];
    for (const host of [a, b, c]) {
      fs.cpSync(join(top, 'recipes/crib'), host.path('recipes/crib'), { recursive: true });
      host.checkOut({
        ...Object.fromEntries(['OCR3Capability.bin', 'KeystoneForwarder.bin'].map(artifact)),
        'nodes.txt': nodes.map((node) => `${node} admin@chain.link node-password\n`).join(''),
        'ocr_config.json': fs.readFileSync(join(crib.cwd, 'ocr_config.json')),
      });
      Object.assign(host.env, { DEVSPACE_NAMESPACE: 'crib-test', KEYSTONE_ETH_HTTP_URL: url, KEYSTONE_ACCOUNT_KEY: PAYER_KEY });
    }
    delete c.env.KEYSTONE_ACCOUNT_KEY;
    delete c.env.RUNBOOK_STATE_KEY;

    await (await site.begin(() => true)).exits(null);
    assert.equal(await crib.transactionCount(), 2);
    const second = site.resume(b);
    await second.reaches(has('session.started'));
    const follower = c.start(['logs', '--follow', site.run]);
    await second.reaches(() => follower.output.includes('contracts are deployed'));
    site.go();
    await second.exits(10);
    await follower.exits(0);
    await b.exits(30, 'approve', site.run, 'go live');
    await c.exits(0, 'approve', site.run, 'go live');
    assert.match(await b.exits(0, 'resume', site.run), /approver: .*carol/);

    // Two contracts, two configurations and four transmitters.
    const { transactions, nodes: funded } = await crib.sideEffects();
    assert.equal(transactions, 8);
    assert.deepEqual(funded.map(({ balance }) => BigInt(balance)), [0n, ...Array(4).fill(5n * 10n ** 16n)]);
    const { ocrContract, forwarderContract } = JSON.parse(fs.readFileSync(b.path('artefacts/deployed_contracts.json')));
    for (const address of [ocrContract, forwarderContract]) assert.notEqual(await crib.rpc('eth_getCode', address, 'latest'), '0x');
    assert.deepEqual(site.ledger, ['work', 'publish']);
  }),

  async 'a terraform plan is made on a, approved on c and applied on b, once'(t) {
    const recipe = `local infra = require('terraform').workspace { cwd = 'infra', create = true }
      local approved = infra:approve(step('plan', function() return infra:plan() end))
      step('apply', function() return infra:apply(approved) end)`;
    const files = { 'infra/main.tf': `terraform {\n  backend "local" { path = "/srv/state/terraform.tfstate" }\n}
      resource "terraform_data" "server" {
        input = plantimestamp()
        provisioner "local-exec" { command = "echo $HOST_NAME \${self.input} >> /srv/ledger" }
      }` };
    const site = await scenario(t, recipe, { env: { CHECKPOINT_DISABLE: '1' }, files });
    site.addTool(join(cache, 'bin/terraform'), 'terraform');
    site.write('shared/state/terraform.tfstate', '');
    await site.sh('chmod -R a+w shared/state');
    await (await site.begin(() => true)).exits(10);
    const planned = Date.now();
    await site.a.powerOff();
    await site.c.exits(0, 'approve', site.run, 'approve infrastructure');
    await sleep(1000); // a new plan would have a later time
    await site.resume(site.b).exits(0);
    await site.resume(site.c).exits(0);
    assert.equal(site.ledger.length, 1);
    const [host, time] = site.ledger[0].split(' ');
    assert.equal(host, site.b.name);
    assert.ok(Date.parse(time) <= planned, `the plan of ${time} is not the approved one`);
  },
};

/** Checks that a command ran through the outage time after `since`, and was then killed within its grace. */
async function assertEndedByReaper(site, since) {
  await sleep(since + DURATION + OUTAGE + GRACE + 2 * SLACK - Date.now());
  assertWithin(site.lastAlive - since, OUTAGE, DURATION + OUTAGE + GRACE + SLACK);
}

async function assertPausesWithoutLease(t, recipe) {
  const site = await scenario(t, recipe, { env: LONG_OUTAGE });
  const owner = await site.begin();
  site.a.partition();
  await sleep(DURATION + 500);
  site.go();
  await owner.reaches(() => site.ledger.length > 0);
  await sleep(SLACK);
  assert.deepEqual(site.ledger, ['work']);
  site.a.heal();
  await owner.exits(0);
  assert.deepEqual(site.ledger, ['work', 'next']);
}

async function interruptDuringOutage(t) {
  const site = await scenario(t, PROBED_WORK, { env: LONG_OUTAGE });
  const owner = await site.begin();
  site.a.partition();
  await sleep(DURATION + 500);
  owner.signal('SIGINT');
  await owner.reaches(() => owner.output.includes('Waiting for the database') && Date.now() - site.lastAlive > SLACK);
  assert.ok(!owner.hasEnded, owner.output);
  return { site, owner };
}

const TAKEOVER = {
  'without a valid lease a command continues, and the next once call waits for the renewal': (t) =>
    assertPausesWithoutLease(t, `step('work', function() sh(work) sh(effect 'next') end)`),

  'so does an idempotent call, which needs no write': (t) =>
    assertPausesWithoutLease(t, `step('work', function() sh(work, { idempotent = true }) sh(effect 'next', { idempotent = true }) end)`),

  async 'a recorded call does not start if the run is taken over before the acknowledgement arrives'(t) {
    const site = await scenario(t, `step('work', probed, function() sh(effect 'marker') end)`, { env: LONG_OUTAGE });
    const proxied = await database.proxy({ listen: ADDRESS.database });
    site.a.env.RUNBOOK_STATE = proxied.url(site.a.user);
    proxied.faults.dropAcknowledgement(/runbook\.append\([^]*echo marker/).then(() => site.a.partition());
    const owner = await site.begin(() => site.a.isPartitioned);
    await site.resume(site.b, '--host-gone').exits(0);
    site.a.heal();
    assert.match(await owner.exits(50), /RB5009/);
    assert.deepEqual(site.ledger, ['marker']);
  },

  async 'commands are ended after the outage time'(t) {
    const site = await scenario(t, `step('work', function() sh(stubborn) end)`);
    const owner = await site.begin();
    site.a.partition();
    await assertEndedByReaper(site, Date.now());
    assert.match(await owner.exits(50), /RB5009/);
  },

  async 'also if the engine is only stopped, which then starts nothing more'(t) {
    const site = await scenario(t, `pcall(step, 'work', function() sh(stubborn) end) step('next', function() sh(effect 'next') end)`);
    const owner = await site.begin();
    owner.signal('SIGSTOP');
    await assertEndedByReaper(site, Date.now());
    owner.signal('SIGCONT');
    assert.match(await owner.exits(50), /RB5009/);
    assert.deepEqual(site.ledger, []);
  },

  async 'a stopped engine can still send its request, so not even its own host repeats it'(t) {
    const site = await scenario(t, `local url = env 'URL'
      step('work', probed, function() require('http').request { method = 'POST', url = url, connect_timeout = '1m', timeout = '1m' } end)`);
    site.a.env.URL = await site.listen(ADDRESS.service, () => new Response(fs.appendFileSync(site.path('shared/ledger'), 'request\n')));
    site.a.partition([ADDRESS.service]);
    const owner = await site.begin(has('call.begun'));
    await sleep(500);
    owner.signal('SIGSTOP');
    site.a.heal(); // the kernel completes the connection
    await site.resume(site.b).exits(11);
    await site.a.start(['resume', site.run, '--no-input'], { checkout: 2 }).exits(11);
    assert.deepEqual(site.ledger, []);
    owner.signal('SIGCONT');
    await owner.exits(50);
    await site.resume(site.b).exits(0);
    assert.deepEqual(site.ledger, ['request']);
  },

  async 'if only the engine dies, the reaper holds the lease until the commands have ended, and uploads their output'(t) {
    const saving = `trap "sleep ${(3 * DURATION) / 1000}; echo state saved; echo saved > /srv/saved; exit 1" INT; `;
    const site = await scenario(t, `step('work', probed, function() sh([[${saving}]] .. work, { grace = '1m' }) end)`);
    const owner = await site.begin();
    owner.signal('SIGKILL');
    await sleep(DURATION + 500);
    const next = site.resume(site.b);
    await next.reaches(has('session.started'));
    assert.ok(site.exists('shared/saved'), 'the next session started while the command was running');
    site.go();
    await next.exits(0); // the lease was released, so the probe's "not done" is trusted
    assert.deepEqual(site.ledger, ['work']);
    assert.match(await site.c.exits(0, 'logs', site.run, 'work', '--attempt', '1'), /state saved/);
  },

  async 'after an expiry the next owner waits, status names host and deadline, and "not done" means "cannot tell"'(t) {
    const site = await scenario(t, PROBED_WORK, { env: { ...SHORT, RUNBOOK_LEASE_OUTAGE: '10s' } });
    const owner = await site.begin();
    site.a.freeze();
    const next = site.resume(site.b);
    const deadline = await site.deadline();
    const status = await site.c.exits(0, 'status', site.run);
    assert.ok(status.includes(site.a.name), status);
    const shown = [-1, 0, 1].map((seconds) => new Date(deadline + site.c.clockOffset + seconds * 1000).toISOString().slice(11, 19));
    assert.ok(shown.some((time) => status.includes(time)), `${shown[1]} is missing in:\n${status}`);
    await next.reaches(has('step.finished', 'work'));
    assertWithin(Date.now() - deadline, 0, 2 * SLACK);
    assert.match(await next.exits(11), new RegExp(`${site.a.name}[^]*--host-gone`));
    await site.resume(site.c).exits(11);

    await site.a.powerOff();
    await owner.exits(null);
    site.go();
    await site.resume(site.c, '--host-gone').exits(0);
    assert.deepEqual(site.ledger, ['work']);
  },

  async 'a host that wakes up after a takeover ends its commands and writes nothing'(t) {
    const site = await scenario(t, `${PROBED_WORK} step('next', function() sh(effect 'next') end)`);
    const owner = await site.begin();
    site.a.freeze();
    await site.resume(site.b).exits(11);
    const head = () => database.sql(`SELECT head FROM runbook.run WHERE id = '${site.run}'`);
    const before = await head();
    await site.a.thaw();
    assert.match(await owner.exits(50), /RB5009/);
    await waitUntil(() => !owner.canAct(), { seconds: 10 });
    assert.deepEqual([await head(), site.ledger], [before, []]);
  },

  async '"not done" is trusted if the same host resumes, in another directory or after a reboot'(t) {
    const site = await scenario(t, PROBED_WORK);
    await site.begin();
    await site.a.killProcesses();
    const second = site.a.start(['resume', site.run, ...JSON_OUTPUT], { checkout: 2 });
    await second.reaches(has('call.begun'));
    await site.a.powerOff();
    await site.a.powerOn();
    site.go();
    await site.a.start(['resume', site.run], { checkout: 2 }).exits(0);
    assert.deepEqual(site.ledger, ['work']);
  },

  async '--host-gone skips the wait, but does not make local evidence valid'(t) {
    const recipe = `parallel('both', {
      remote = function() ${PROBED_WORK} end,
      here = function() process.run { 'sh', '-c', 'umask 0; echo >> /srv/begun; sleep 600', creates = 'made' } end })`;
    const site = await scenario(t, recipe, { env: LONG_OUTAGE });
    await site.begin(() => site.exists('shared/alive') && site.exists('shared/begun'));
    await site.a.powerOff();
    site.go();
    await site.resume(site.b, '--host-gone').exits(11);
    assert.equal(site.read('shared/begun'), '\n');
    await site.b.exits(0, 'mark', site.run, 'both/here', 'call-done', '--reason', 'checked');
    await site.resume(site.b).exits(0);
    assert.deepEqual(site.ledger, ['work']);
  },

  async 'a payment needs no wait: the same bytes are sent again'(t) {
    const site = await scenario(t, `local chain = require('eth').chain { url = env 'URL', key = secret('key', { env = 'KEY' }) }
      step('pay', function() chain:transfer { to = '0x${'11'.repeat(20)}', value = 1 } end)`, { env: LONG_OUTAGE });
    const { url } = await startAnvil(site);
    const sent = [];
    const URL = await site.expose(ADDRESS.chain, url, ({ body }, forward) => {
      if (!body.includes('eth_sendRawTransaction')) return forward();
      return sent.push(/0x[0-9a-f]{100,}/.exec(body)[0]) === 1 ? site.a.powerOff() : forward();
    });
    for (const host of [site.a, site.b]) Object.assign(host.env, { URL, KEY: PAYER_KEY });
    await (await site.begin(() => true)).exits(null);
    await site.resume(site.b).exits(0);
    assert.deepEqual(sent, [sent[0], sent[0]]);
    assert.equal(await rpc(url, 'eth_getTransactionCount', PAYER, 'latest'), '0x1');
  },

  async 'Ctrl-C during an outage ends the commands, and waits for the database to record that'(t) {
    const { site, owner } = await interruptDuringOutage(t);
    site.a.heal();
    await owner.exits(130);
    site.go();
    await site.resume(site.b).exits(0);
    assert.deepEqual(site.ledger, ['work']);
  },

  async 'the third Ctrl-C during an outage exits without the database'(t) {
    const { site, owner } = await interruptDuringOutage(t);
    owner.signal('SIGINT');
    await sleep(500);
    owner.signal('SIGINT');
    await waitUntil(() => !owner.canAct(), { seconds: 15, describe: () => `still running: ${owner}` });
    await owner.exits(50);
    site.a.heal();
    site.go();
    await site.resume(site.a).exits(0);
    assert.deepEqual(site.ledger, ['work']);
  },

  async 'Ctrl-C ends the wait of the next owner, and the one after it waits again'(t) {
    const site = await scenario(t, PROBED_WORK, { env: LONG_OUTAGE });
    await site.begin();
    site.a.freeze();
    site.go();
    for (const host of [site.b, site.c]) {
      const next = host.start(['resume', site.run, '--no-input']);
      await next.reaches(() => /--host-gone/.test(next.output));
      assert.ok(next.output.includes(site.a.name), next.output);
      await sleep(SLACK);
      next.signal('SIGINT');
      await waitUntil(() => next.hasEnded, { seconds: 10, describe: () => `still running: ${next}` });
      await next.exits(130);
    }
    assert.deepEqual(site.ledger, []);
  },
};

// The first tests only wait, so they leave room for the others.
describe('hosts', { concurrency: 4 }, () => {
  for (const [name, body] of Object.entries({ ...WAITING, ...MOVING, ...TAKEOVER })) test(name, body);
});
