// No once primitive repeats its side effect after an interruption, unless a probe has evidence or a person says so.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import test from 'node:test';

import { checkInterruption, interruptions, pressCtrlC } from './interruptions.mjs';
import { Project, declarations } from '../support/project.mjs';
import { sampled } from '../support/share.mjs';

const WITHOUT_ROW = {
  'eth.random_key': 'it links one local file, so no trap can hold it; tests/modules/eth/key_file_test.cc tests its probe',
  'eth.keystore_write': 'it links one local file, like eth.random_key',
};
const FULL_MATRIX = ['process.run', 'ssh.run', 'docker.run', 'docker.command', 'kubectl.run', 'http.post'];
const FAULTS = ['a signal to the command', 'a server fault', 'loss of the evidence'];

const systems = {};
for (const file of readdirSync(new URL('systems', import.meta.url))) {
  systems[file.replace('.mjs', '')] = await import(`./systems/${file}`);
}
const once = new Map(declarations().filter((one) => one.class === 'once').map((one) => [one.primitive, one]));

test('every once primitive has a row, or a reason why it cannot', () => {
  const covered = Object.values(systems).flatMap((system) => Object.keys(system.rows));
  assert.deepEqual(new Set([...covered, ...Object.keys(WITHOUT_ROW)]), new Set(once.keys()));
});

// Their "not done" rests on files or processes of one working directory. All other probes ask a remote system.
const LOCAL_EVIDENCE = [
  'devspace.deploy', 'eth.keystore_write', 'eth.random_key', 'git.commit', 'hardhat.deploy', 'hardhat.ignition_deploy',
  'hardhat.node', 'hardhat.run', 'hardhat.task', 'kubectl.exec', 'kubectl.port_forward', 'process.run', 'process.sh',
  'service.start', 'systemd.restart', 'terraform.apply', 'terraform.destroy',
];

test('the evidence of every probe has been reviewed', () => {
  const local = [...once.values()].filter((one) => one.probe && one.evidence !== 'remote');
  assert.deepEqual(local.map((one) => one.primitive).sort(), LOCAL_EVIDENCE);
});

/** The names of the interruptions that a primitive gets. */
function casesOf(primitive) {
  const names = Object.keys(interruptions);
  return FULL_MATRIX.includes(primitive) ? [...names, 'Ctrl-C', ...FAULTS] : names;
}

async function check(t, system, shared, primitive, name) {
  // A busy machine may need a longer timeout to get as far as the side effect.
  const timeouts = name === 'a timeout' ? [1, 3, 9, 27].map((factor) => factor * (system.seconds ?? 1)) : [undefined];
  for (const seconds of timeouts) {
    const project = new Project(t, shared.env);
    const row = await system.rows[primitive](project, shared);
    const interrupt = { ...interruptions, 'Ctrl-C': pressCtrlC, ...row.faults }[name];
    assert.ok(interrupt, `the row needs the fault "${name}"`);
    if (await checkInterruption(project, once.get(primitive), row, interrupt, seconds)) return;
  }
  assert.fail('no timeout ended the call while it was held');
}

// CONFORMANCE names the systems to test. By default, those that need nothing from tests/real/setup.sh.
const chosen = process.env.CONFORMANCE?.split(' ') ?? Object.keys(systems).filter((name) => !systems[name].isReal);
const only = new RegExp(process.env.CONFORMANCE_CASES ?? '');

for (const system of chosen.map((name) => ({ name, ...systems[name] }))) {
  test(system.name, { concurrency: system.concurrency ?? 6 }, async (t) => {
    const shared = (await system.start?.(new Project(t))) ?? {};
    const cases = Object.keys(system.rows).flatMap((primitive) => sampled(casesOf(primitive)).map((name) => [primitive, name]));
    const selected = cases.filter((one) => only.test(one.join(': ')));
    assert.ok(selected.length > 0 || !process.env.CONFORMANCE, `CONFORMANCE_CASES matches no case of ${system.name}`);
    await Promise.all(
      selected.map(([primitive, name]) => t.test(`${primitive}: ${name}`, (own) => check(own, system, shared, primitive, name))),
    );
  });
}
