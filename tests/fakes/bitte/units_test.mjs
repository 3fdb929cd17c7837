// The services of the machines, against what is known of the real ones; each test quotes that.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';

import { waitUntil } from '../../support/wait.mjs';
import { journalctl, systemctl } from './systemctl.mjs';
import { Consul, Units } from './units.mjs';

/// Core nodes that are told the same, or each its own by name.
function cluster(t, told = {}, names = ['core-1', 'core-2', 'core-3']) {
  const said = [];
  const marks = [];
  const consul = new Consul((line) => said.push(line));
  const its = (name) => ({ takes: 0.001, joins_after: 0.001, restarts_after: 0.01, ...told.all, ...told[name] });
  const site = { hasSystem: true };
  const nodes = names.map(
    (name) =>
      new Units(name, { consul, told: () => its(name), mark: (path) => marks.push(path), hasSystem: () => site.hasSystem }),
  );
  t.after(() => nodes.forEach((node) => node.end()));
  return { nodes, consul, said, marks, site };
}

const run = async (units, line) => ({ exit: 0, out: '', err: '', ...(await systemctl(units, line.split(' '))) });
const stateOf = async (units, unit) => (await run(units, `is-active ${unit}`)).out.trim();

test('services are there after the first system, which `switch-to-configuration` announces', async (t) => {
  const { nodes, site } = cluster(t, {}, ['core-1', 'monitoring']);
  site.hasSystem = false; // a drop-in that was written before makes no service
  await run(nodes[0], 'daemon-reload');
  assert.equal((await run(nodes[0], 'show --property=LoadState consul')).out, 'LoadState=not-found\n');
  site.hasSystem = true;
  for (const node of nodes) await run(node, 'daemon-reload');
  assert.equal((await run(nodes[0], 'show --property=LoadState consul')).out, 'LoadState=loaded\n');
  assert.equal((await run(nodes[1], 'list-units --no-legend')).out, '');
});

test('"three servers must start together: one alone never has a leader"; the bootstrap ends with its marks', async (t) => {
  const { nodes, consul, marks } = cluster(t);
  for (const node of nodes) node.install();
  await Promise.all(nodes.slice(0, 2).map((node) => node.startAll()));
  assert.equal(consul.hasLeader(), false);
  assert.equal(await stateOf(nodes[0], 'consul'), 'active');
  assert.equal(await stateOf(nodes[0], 'vault'), 'activating');
  assert.equal((await run(nodes[0], '--failed --no-legend')).out, '');
  await nodes[2].startAll();
  await waitUntil(() => marks.length === 3);
  assert.deepEqual(marks, [
    '/var/lib/vault/.bootstrap-done',
    '/var/lib/nomad/bootstrap.token',
    '/var/lib/nomad/.bootstrap-done',
  ]);
  assert.equal((await run(nodes[1], 'show --property=LoadState --value vault-bootstrap')).out, 'not-found\n');
});

test('a service that is stopped has a job if somebody is about to start it', async (t) => {
  const { nodes } = cluster(t, { all: { takes: 0.05 } }, ['core-1']);
  nodes[0].install();
  const jobOf = async (unit) => (await run(nodes[0], `show --property=Job --value ${unit}`)).out;
  assert.equal(await jobOf('nomad'), '\n');
  const started = nodes[0].startAll();
  assert.notEqual(await jobOf('nomad'), '\n');
  await started;
  await run(nodes[0], 'stop nomad');
  assert.equal(await jobOf('nomad'), '\n');
});

test('"restart in order consul, vault, nomad": before its needs a service fails again', async (t) => {
  const fails = { consul: { times: 1, says: 'panic: no disk' } };
  const { nodes, consul, said } = cluster(t, { 'core-2': { gives_up: true, fails } });
  consul.hadLeader = true;
  for (const node of nodes) node.settle();
  const [, node] = nodes;
  const { out } = await run(node, 'list-units --state=failed --plain --no-legend');
  assert.match(
    out,
    /^consul\.service loaded failed failed .*\nconsul-policies\.service .*\nvault\.service .*\nnomad\.service .*\n$/,
  );
  assert.match(
    journalctl(node, ['-u', 'consul', '-n', '2', '-o', 'cat']).out,
    /^panic: no disk\nconsul.service: Main process exited/,
  );

  const early = await run(node, 'restart vault');
  assert.equal(early.exit, 1);
  assert.match(early.err, /^Job for vault.service failed because the control process exited with error code/);
  assert.match(
    journalctl(node, ['--unit=vault', '--lines=2']).out,
    /consul-policies does not answer: connection refused/,
  );
  for (const unit of ['consul', 'consul-policies', 'vault', 'nomad'])
    assert.equal((await run(node, `restart ${unit}`)).exit, 0, unit);
  assert.equal((await run(node, 'is-active nomad')).out, 'active\n');
  assert.deepEqual(said, []);
});

test('"never restart two servers at once: quorum 2 of 3"', async (t) => {
  const { nodes, consul, said } = cluster(t, { all: { joins_after: 0.2 } });
  consul.hadLeader = true;
  for (const node of nodes) node.settle();
  await run(nodes[0], 'restart consul');
  assert.equal(consul.peers().length, 2);
  assert.equal(consul.hasLeader(), true);
  await waitUntil(() => consul.peers().length === 3);
  await run(nodes[1], 'restart consul');
  assert.deepEqual(said, []);
  await run(nodes[2], 'restart consul');
  assert.deepEqual(said, ['quorum lost: core-2 core-3']);
  await waitUntil(() => consul.hasLeader());
});

test('several units are started in the order of their needs, and unknown ones are refused', async (t) => {
  const { nodes, consul } = cluster(t);
  consul.hadLeader = true;
  for (const node of nodes) node.settle();
  assert.equal((await run(nodes[0], 'stop nomad vault')).exit, 0);
  assert.equal((await run(nodes[0], 'is-active vault')).exit, 3);
  assert.equal((await run(nodes[0], 'start nomad vault')).exit, 0);
  assert.equal((await run(nodes[0], 'restart nginx')).exit, 5);
  assert.equal((await run(nodes[0], 'reboot')).exit, 1);
});
