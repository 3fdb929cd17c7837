// Compares the recipes' output, and the expected values of the default tests, with Chainlink's test data.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { runbook, top } from '../../support/paths.mjs';
import { environment, start } from '../../support/processes.mjs';
import { ABIS, readUpstream, signatures } from './upstream.mjs';

const skip = !process.env.RUNBOOK_CRIB_DATA && 'RUNBOOK_CRIB_DATA is not set';
const upstream = skip ? undefined : readUpstream(process.env.RUNBOOK_CRIB_DATA);
const ownData = (name) => JSON.parse(readFileSync(join(top, 'tests/recipes/crib/data', name)));

/// Runs render.lua in a temporary project that has the recipes' libraries and templates.
async function render(inputs) {
  const cwd = mkdtempSync(join(tmpdir(), 'crib-upstream-'));
  try {
    for (const name of ['lib', 'templates']) cpSync(join(top, 'recipes/crib', name), join(cwd, name), { recursive: true });
    cpSync(join(top, 'tests/recipes/crib/render.lua'), join(cwd, 'render.lua'));
    writeFileSync(join(cwd, 'inputs.json'), JSON.stringify(inputs));
    const { code, output } = await start([runbook, 'run', 'render.lua'], { cwd, env: environment({ HOME: cwd }) }).ended;
    assert.equal(code, 0, output);
    return JSON.parse(readFileSync(join(cwd, 'rendered.json')));
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/// Replaces upstream's input values in one of its snapshots with those of the default tests.
function withOwnValues(name, text) {
  const own = ownData('rendering.json');
  const isSeed = name.startsWith('seed');
  const theirs = isSeed ? upstream.seed : upstream.late;
  const theirNodes = isSeed ? theirs.nodes : theirs.dons[0].nodes;
  const ownNodes = isSeed ? ownData('PublicKeys.json') : ownData('node_sets.json').Workflow.NodeKeys;
  const replacements = new Map([
    ...['chain_id', 'contract', 'forwarder', 'registry'].map((key) => [String(theirs[key]), own[key]]),
    ...theirNodes.flatMap((keys, index) => Object.entries(keys).map(([key, value]) => [value, ownNodes[index][key]])),
  ]);
  if (name.includes('oracle')) replacements.set(theirs.bootstrap_host, own.bootstrap_host);
  if (name === 'late_oracle') replacements.set(theirs.oracle.EthAddress, ownNodes[1].EthAddress);
  return text.replace(/[\w.-]+/g, (value) => replacements.get(value) ?? value);
}

test("job specs and overrides match upstream's snapshots byte for byte", { skip }, async () => {
  assert.deepEqual(await render({ seed: upstream.seed, late: upstream.late }), upstream.texts);
});

test("the checksums in rendering.json are those of upstream's snapshots with our values", { skip }, () => {
  const checksums = Object.entries(upstream.texts).map(([name, text]) =>
    [name, createHash('sha256').update(withOwnValues(name, text)).digest('hex')]);
  assert.deepEqual(ownData('rendering.json').sha256, Object.fromEntries(checksums));
});

test("setConfig arguments match upstream's snapshots", { skip }, async () => {
  for (const [era, nodes] of [['seed', upstream.seed.nodes], ['late', upstream.late.dons[0].nodes.slice(1)]]) {
    const multichain = era === 'late';
    const { call } = await render({ ocr3: { nodes, config: upstream.sampleConfig, multichain } });
    assert.deepEqual({
      F: call.f,
      OffchainConfig: call.offchain_config.replace(/^0x.+/, '<nonemptyvalue>'), // the snapshots mask it
      OffchainConfigVersion: call.offchain_config_version,
      OnchainConfig: call.onchain_config,
      Signers: call.signers.map((signer) => (multichain ? signer.slice(2) : signer)),
      Transmitters: call.transmitters,
    }, upstream.setConfig[era]);
  }
});

test("upstream's ocr_config.json is accepted without notes", { skip }, async () => {
  assert.deepEqual((await render({ ocr3: { nodes: upstream.seed.nodes.slice(1), config: upstream.config, check_keys: true } })).notes, []);
});

const skipVectors = skip || (!upstream.vectors && 'RUNBOOK_CRIB_DATA has no vectors/ocr3_setconfig_vectors.json');
test("calldata matches the vectors for upstream's keys", { skip: skipVectors }, async () => {
  assert.ok(upstream.vectors.length > 0, 'the file has no vectors');
  for (const vector of upstream.vectors) {
    const { call } = await render({
      ocr3: { nodes: vector.nodes, config: vector.oracleConfig, multichain: vector.multichainSigners },
    });
    assert.equal(call.calldata, vector.setConfigCalldata);
  }
});

for (const contract of Object.keys(ABIS)) {
  test(`every signature of ${contract} is in upstream's ABI`, { skip }, () => {
    const own = readFileSync(join(top, `tests/support/contracts/signatures/${contract}.txt`), 'utf8').trimEnd().split('\n');
    const theirs = signatures(upstream.abis[contract]);
    assert.deepEqual(own.filter((signature) => !theirs.includes(signature)), []);
  });
}
