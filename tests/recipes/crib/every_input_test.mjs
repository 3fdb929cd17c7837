// Changes each parameter and input file of 01 and 04 after a finished run, with Chainlink's published contracts. The next
// run must apply the change, or fail and say why.
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { cache, runbook, top } from '../../support/paths.mjs';
import { DEPLOYER, parameters, Project } from './project.mjs';

const [CONTRACTS, JOBS, DELETE] = ['01_deploy_contracts', '02_deploy_jobspecs', '04_delete_ocr3_jobs'];
const FILES = { ocr3_bytecode_file: 'OCR3Capability.bin', forwarder_bytecode_file: 'KeystoneForwarder.bin' };
const OTHER = '0x70997970C51812dc3A010C7d01b50e0d17dc79C8';
const OTHER_KEY = '0x59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d';
const ARTEFACT = 'artefacts/deployed_contracts.json';
const path = (recipe) => join(top, 'recipes/crib', recipe);
const word = (value) => BigInt(value).toString(16).padStart(64, '0');

/// Runs a recipe. A parameter whose value is undefined is omitted.
async function run(project, recipe, values, env = {}) {
  const given = Object.entries({ node_list: 'nodes.txt', ...(recipe === CONTRACTS && FILES), ...values });
  const usual = project.env;
  project.env = { ...usual, ...env };
  const started = project.start(runbook, 'run', path(recipe), ...parameters(Object.fromEntries(given.filter(([, value]) => value !== undefined))));
  project.env = usual;
  return started.ended;
}

/// Returns the functions that the cases use.
function helpers(project, recipe) {
  const read = (name) => readFileSync(join(project.cwd, name), 'utf8');
  const addresses = () => JSON.parse(read(ARTEFACT));
  const lastLog = async (address) => (await project.rpc('eth_getLogs', { address, fromBlock: '0x0' })).at(-1);
  return {
    project, read, addresses,
    edit: (name, from, to, target = name) => project.write(target, read(name).replace(from, to)),
    ocr3Config: async () => (await lastLog(addresses().ocrContract)).data,
    forwarderConfig: () => lastLog(addresses().forwarderContract),
    balance: async (index) => Number(await project.rpc('eth_getBalance', project.keys[index].EthAddress, 'latest')) / 1e18,
    drain: (index) => project.rpc('anvil_setBalance', project.keys[index].EthAddress, '0x0'),
    jobs: async () => (await project.sideEffects()).nodes.slice(0, 5).map((node) => node.jobs),
    async succeeds(values, env) {
      const { code, output } = await run(project, recipe, values, env);
      assert.equal(code, 0, output);
    },
    async fails(reason, values, env) {
      const before = await project.sideEffects();
      const { code, output } = await run(project, recipe, values, env);
      assert.notEqual(code, 0, output);
      assert.match(output.replace(/\s+/g, ' '), reason);
      assert.deepEqual(await project.sideEffects(), before);
    },
  };
}

const CLUSTER_CASES = {
  async context({ project, fails }) {
    project.write('empty', '');
    await fails(/context|kubectl/, { node_list: undefined, context: 'other' }, { KUBECONFIG: join(project.cwd, 'empty') });
  },
  kubeconfig: ({ fails }) => fails(/missing|kubectl/, { node_list: undefined, context: 'other', kubeconfig: 'missing' }),
  async 'kubeconfig file'({ project, fails }) {
    project.write('empty', '');
    await fails(/context|kubectl/, { node_list: undefined, context: 'other', kubeconfig: 'empty' });
  },
};

/// Replaces the fifth node with the sixth in a node list.
async function replacesNode({ project, edit, succeeds, ocr3Config, forwarderConfig, balance }, node_list) {
  edit('nodes.txt', project.nodes[4], project.nodes[5], node_list);
  await succeeds({ node_list });
  for (const config of [await ocr3Config(), (await forwarderConfig()).data]) {
    assert.deepEqual([4, 5].map((index) => config.includes(project.keys[index].OCR2OnchainPublicKey)), [false, true]);
  }
  assert.equal(await balance(5), 0.05);
}

async function changesRounds({ edit, succeeds, ocr3Config }, ocr_config) {
  edit('ocr_config.json', '"MaxRoundsPerEpoch": 20', '"MaxRoundsPerEpoch": 77', ocr_config);
  await succeeds({ ocr_config });
  assert.match(await ocr3Config(), /f0014d/); // field 30
}

const bytecodeCases = (kind, file) => ({
  [`${kind}_bytecode_file`]: ({ fails }) => fails(/has other code than/, { [`${kind}_bytecode_file`]: `1.3.0/${file}` }),
  async [`${kind}_bytecode_file file`]({ edit, fails }) {
    edit(file, /(a264697066735822)..../, '$1ffff'); // another source hash
    await fails(/has other code than/);
  },
  [`${kind}_bytecode_sha256`]: ({ fails }) => fails(/has sha256/, { [`${kind}_bytecode_sha256`]: 'a'.repeat(64) }),
});

const deploysAgain = (values) => async ({ project, succeeds, addresses }) => {
  const old = addresses();
  await succeeds(values);
  assert.notEqual(addresses().ocrContract, old.ocrContract);
  assert.equal(await project.contractCount(), 4);
};

const CONTRACT_CASES = {
  ...CLUSTER_CASES,
  ...bytecodeCases('ocr3', 'OCR3Capability.bin'),
  ...bytecodeCases('forwarder', 'KeystoneForwarder.bin'),
  namespace: deploysAgain({ namespace: 'crib-other' }),
  fresh_contracts: deploysAgain({ fresh_contracts: true }),
  rpc_url: ({ fails }) => Project.with({ nodes: 0 }, (other) => fails(/this chain has no contract there/, { rpc_url: other.url })),
  chain_id: ({ fails }) => fails(/RB1016/, { chain_id: 1337 }),
  era: ({ fails }) => fails(/is an OCR3 contract of era 2024-06/, { era: '2024-10' }),
  node_list: (at) => replacesNode(at, 'other.txt'),
  'node_list file': (at) => replacesNode(at, 'nodes.txt'),
  ocr_config: (at) => changesRounds(at, 'other.json'),
  'ocr_config file': (at) => changesRounds(at, 'ocr_config.json'),
  async 'ocr_config with a misspelled key'({ edit, fails }) {
    edit('ocr_config.json', 'MaxDurationObservationMillis', 'MaxDurationObservationMilis');
    await fails(/MaxDurationObservationMilis is an unknown key/);
  },
  async artefacts({ succeeds, read }) {
    await succeeds({ artefacts: 'other' });
    assert.equal(read('other/deployed_contracts.json'), read(ARTEFACT));
  },
  async 'artefacts file'({ edit, addresses, fails }) {
    edit(ARTEFACT, addresses().ocrContract, OTHER);
    await fails(/but this project deployed/);
  },
  ocr2_bundles: ({ project, fails }) => fails(/no OCR2 bundle ab/, { ocr2_bundles: JSON.stringify({ [new URL(project.nodes[1]).host]: 'ab' }) }),
  'ocr2_bundles of an unknown node': ({ fails }) => fails(/not a node of this cluster/, { ocr2_bundles: '{"other":"ab"}' }),
  async ocr_seed({ project, succeeds, fails, edit, ocr3Config }) {
    const tails = new Set([(await ocr3Config()).slice(-256)]); // the encrypted secrets
    for (const seed of ['the-first-seed', 'the-second-seed']) {
      await succeeds({}, { KEYSTONE_OCR_SEED: seed });
      tails.add((await ocr3Config()).slice(-256));
    }
    assert.equal(tails.size, 3);
    edit('ocr_config.json', '"MaxRoundsPerEpoch": 20', '"MaxRoundsPerEpoch": 77');
    await fails(/without ocr_seed.*--may-change ocr_seed/);
    project.env.KEYSTONE_OCR_SEED = 'the-second-seed';
    await project.run(0, 'resume', '--may-change', 'ocr_seed').finally(() => delete project.env.KEYSTONE_OCR_SEED);
    assert.match(await ocr3Config(), /f0014d/);
  },
  async key({ project, drain, succeeds }) {
    await drain(1);
    await succeeds({}, { KEYSTONE_ACCOUNT_KEY: OTHER_KEY });
    assert.equal(await project.rpc('eth_getTransactionCount', OTHER, 'latest'), '0x1');
  },
  async signer({ project, succeeds, ocr3Config }) {
    const old = await ocr3Config();
    const env = { KEYSTONE_ACCOUNT_KEY: undefined, KEYSTONE_OCR_SEED: 'the-first-seed' };
    await succeeds({ signer: JSON.stringify({ url: project.url }), sender: DEPLOYER }, env);
    assert.notEqual(await ocr3Config(), old);
  },
  sender: ({ fails }) => fails(/sender/, { sender: OTHER }),
  async dons({ project, succeeds, ocr3Config }) {
    const capabilities = [{ id: 'offchain_reporting@1.0.0', type: 'consensus' }];
    await succeeds({ dons: JSON.stringify([{ name: 'a', prefix: 'a-', nodes: 5, bootstrap: 2, f: 1, accepts_workflows: true, capabilities }]) });
    const config = await ocr3Config();
    assert.deepEqual([0, 1].map((index) => config.includes(project.keys[index].OCR2OnchainPublicKey)), [true, false]);
  },
  async receiver({ project, succeeds, addresses }) {
    await succeeds({ receiver: true });
    assert.notEqual(await project.rpc('eth_getCode', addresses().ReportReceiver, 'latest'), '0x');
  },
  ...Object.fromEntries(['only_set_config', 'skip_funding'].map((name) => [name, async ({ drain, succeeds, balance }) => {
    await drain(1);
    await succeeds({ [name]: true });
    assert.equal(await balance(1), 0);
  }])),
  async fund_to({ succeeds, balance }) {
    await succeeds({ fund_to: '2 ether' });
    assert.equal(await balance(1), 2);
  },
  async fund_below({ drain, succeeds, balance }) {
    await drain(1);
    await succeeds({ fund_to: '2 ether', fund_below: '0.01 ether' });
    assert.deepEqual([await balance(1), await balance(2)], [2, 0.05]);
  },
  async include_bootstrap({ project, succeeds, forwarderConfig, balance }) {
    await succeeds({ include_bootstrap: true });
    assert.deepEqual([(await forwarderConfig()).data.includes(project.keys[0].OCR2OnchainPublicKey), await balance(0)], [true, 0.05]);
  },
  async don_id({ succeeds, forwarderConfig }) {
    await succeeds({ don_id: 7 });
    assert.equal((await forwarderConfig()).topics[1], `0x${word(7)}`);
  },
};

/// The jobs have names of their own, so that only their contract selects them by default.
const leaves = (values, counts, prepare) => async (at) => {
  await prepare?.(at);
  await at.succeeds(typeof values === 'function' ? await values(at) : values);
  assert.deepEqual(await at.jobs(), counts);
};
const [ALL, NONE] = [Array(5).fill(1), Array(5).fill(0)];
const withoutLastNode = (target) => ({ edit }) => edit('nodes.txt', /.*\n$/, '', target);

const DELETE_CASES = {
  ...CLUSTER_CASES,
  'the defaults': leaves({}, NONE),
  namespace: leaves({ namespace: 'crib-other', artefacts: 'other' }, ALL),
  chain_id: leaves({ chain_id: 1337, artefacts: 'other' }, ALL),
  artefacts: leaves({ namespace: 'crib-other', artefacts: 'other' }, NONE,
    ({ project }) => cpSync(join(project.cwd, 'artefacts'), join(project.cwd, 'other'), { recursive: true })),
  'artefacts file': leaves({ namespace: 'crib-other' }, ALL, ({ edit, addresses }) => edit(ARTEFACT, addresses().ocrContract, OTHER)),
  node_list: leaves({ node_list: 'other.txt' }, [0, 0, 0, 0, 1], withoutLastNode('other.txt')),
  'node_list file': leaves({}, [0, 0, 0, 0, 1], withoutLastNode('nodes.txt')),
  names: leaves({ names: 'Mine boot' }, [0, 1, 1, 1, 1]),
  'names that match nothing': leaves({ names: 'old experiment' }, ALL),
  'names that are empty': leaves({ names: '' }, ALL),
  contracts: leaves(({ addresses }) => ({ contracts: addresses().ocrContract, namespace: 'crib-other', artefacts: 'other' }), NONE),
  'contracts that match nothing': leaves({ contracts: OTHER }, ALL),
  external_ids: leaves(async ({ project }) => ({
    external_ids: JSON.stringify((await project.nodeState(2)).jobs[0]).match(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/)[0],
  }), [1, 1, 0, 1, 1]),
  'external_ids that match nothing': leaves({ external_ids: '00000000-0000-4000-8000-000000000000' }, ALL),
};

async function checkEveryInput(t, recipe, cases, reset) {
  await Project.with({ nodes: 6 }, async (project) => {
    const { params } = JSON.parse((await project.run(0, 'show', path(recipe), '--output', 'json')).stdout);
    const inputs = params.flatMap(({ name, type }) => (type === 'path' ? [name, `${name} file`] : [name]));
    assert.deepEqual(inputs.filter((name) => !cases[name]), [], 'inputs without a case');

    cpSync(join(cache, 'keystone_contracts/1.2.0'), project.cwd, { recursive: true });
    cpSync(join(cache, 'keystone_contracts/1.3.0'), join(project.cwd, '1.3.0'), { recursive: true });
    cpSync(join(top, 'recipes/crib/templates/seed'), join(project.cwd, 'own'), { recursive: true });
    const at = helpers(project, recipe);
    for (const role of ['bootstrap', 'oracle']) at.edit(`own/${role}.toml`, '"Keystone', '"Mine');
    withoutLastNode('nodes.txt')(at);
    await helpers(project, CONTRACTS).succeeds();
    assert.ok(existsSync(join(project.cwd, ARTEFACT)));
    for (const [name, check] of Object.entries(cases)) {
      await t.test(name, async () => {
        await reset?.(at);
        await project.andRestore(() => check(at));
      });
    }
  });
}

test('every input of 01', (t) => checkEveryInput(t, CONTRACTS, CONTRACT_CASES));

test('every input of 04', (t) => checkEveryInput(t, DELETE, DELETE_CASES, async ({ project, jobs }) => {
  if ((await jobs()).includes(0)) await helpers(project, JOBS).succeeds({ templates: 'own', consensus_timeout: '0s' });
}));
