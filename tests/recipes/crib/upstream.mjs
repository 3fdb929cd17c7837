// Reads Chainlink's test data from the directory that RUNBOOK_CRIB_DATA names.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';

const FILES = {
  keys: '2024-06/testdata/PublicKeys.json',
  nodeList: '2024-06/testdata/NodeList.txt',
  sampleConfig: '2024-06/testdata/SampleConfig.json',
  config: '2024-06/ocr_config.json',
  jobs: '2024-06/snapshots/88_gen_jobspecs_test.snap',
  ocr3: '2024-06/snapshots/88_gen_ocr3_config_test.snap',
  overrides: '2024-06/snapshots/03_gen_crib_cluster_overrides_cmd_test.snap',
  nodeSets: 'late/node_sets.json',
  lateOcr3: 'late/02_provision_ocr3_capability_test.snap',
  lateOverrides: 'late/02_provision_crib_test.snap',
};
/// The upstream ABI of each test contract.
export const ABIS = {
  OCR3Capability: 'abi/ocr3_capability.2024-06-06_c93e83ab99.abi.json',
  KeystoneForwarder: 'abi/forwarder.2024-06-06_c93e83ab99.abi.json',
  MultichainOCR3Capability: 'abi/ocr3_capability.2024-10-31_acc3ca0050.abi.json',
  VersionedKeystoneForwarder: 'abi/forwarder.2024-10-31_acc3ca0050.abi.json',
  CapabilitiesRegistry: 'abi/capabilities_registry.2024-10-31_acc3ca0050.abi.json',
};
const VECTORS = 'vectors/ocr3_setconfig_vectors.json';

function read(path) {
  const text = readFileSync(path, 'utf8');
  try {
    return path.endsWith('.json') ? JSON.parse(text) : text;
  } catch (cause) {
    throw new Error(`${path} is not valid JSON`, { cause });
  }
}

/// Returns one entry of a go-snaps file.
function snapshot(file, name) {
  const entry = file.match(new RegExp(`\\n\\[${name} - 1\\]\\n([^]*?)\\n---\\n`));
  assert.ok(entry, `the snapshot ${name} is missing from RUNBOOK_CRIB_DATA`);
  return entry[1];
}

/// Returns the job specs and overrides in the snapshots, without the headings and separators between them.
function texts(files) {
  const seed = [...snapshot(files.jobs, 'TestGenSpecs').matchAll(/Host: .*\n([^]*?)\n\n(?=Oracles:|-{32}|$)/g)];
  const late = snapshot(files.lateOcr3, 'TestGenSpecs').split(/\n\n(?=\ntype = )/);
  assert.deepEqual([seed.length, late.length], [5, 2], 'the snapshots have an unexpected number of job specs');
  return {
    seed_bootstrap: seed[0][1],
    ...Object.fromEntries([2, 3, 4, 5].map((node) => [`seed_oracle_${node}`, seed[node - 1][1]])),
    late_bootstrap: late[0],
    late_oracle: late[1],
    seed_overrides: snapshot(files.overrides, 'TestGenerateCribConfig'),
    preprovision: snapshot(files.lateOverrides, 'TestGeneratePreprovisionConfig'),
    postprovision: snapshot(files.lateOverrides, 'TestGeneratePostprovisionConfig'),
  };
}

/// Returns the inputs of upstream's tests. The literals are arguments that those tests pass.
function inputs(files) {
  const contract = files.jobs.match(/contractID = "(\w+)"/)[1];
  const { Workflow, StreamsTrigger } = files.nodeSets;
  return {
    seed: {
      contract, chain_id: 11155111, forwarder: '0x1234567890abcdef', nodes: files.keys,
      bootstrap_host: new URL(files.nodeList.split(' ')[0]).host,
    },
    late: {
      contract, chain_id: 1337, forwarder: '0x01'.padEnd(42, '0'), registry: '0x02'.padEnd(42, '0'),
      bootstrap_host: Workflow.Nodes[0].ServiceName,
      // Upstream's test passes a peer ID as the transmitter.
      oracle: { ...Workflow.NodeKeys[1], EthAddress: Workflow.NodeKeys[1].P2PPeerID },
      dons: [
        { prefix: Workflow.Prefix, nodes: Workflow.NodeKeys, accepts_workflows: true },
        { prefix: StreamsTrigger.Prefix, nodes: StreamsTrigger.NodeKeys },
      ],
    },
  };
}

/// Throws an error that lists the missing files, if there are any.
export function readUpstream(directory) {
  const missing = Object.values({ ...FILES, ...ABIS }).filter((name) => !existsSync(resolve(directory, name)));
  if (missing.length > 0) {
    throw new Error(`RUNBOOK_CRIB_DATA is ${resolve(directory)}, which does not contain these files:\n  ${missing.join('\n  ')}\n`
      + 'See "Comparison with upstream" in tests/recipes/crib/README.md.');
  }
  const readAll = (names) => Object.fromEntries(Object.entries(names).map(([key, name]) => [key, read(resolve(directory, name))]));
  const files = readAll(FILES);
  const setConfig = (file) => JSON.parse(snapshot(file, 'TestGenerateOCR3Config'));
  return {
    texts: texts(files),
    ...inputs(files),
    config: files.config,
    sampleConfig: files.sampleConfig,
    setConfig: { seed: setConfig(files.ocr3), late: setConfig(files.lateOcr3) },
    abis: readAll(ABIS),
    vectors: existsSync(resolve(directory, VECTORS)) ? read(resolve(directory, VECTORS)) : undefined,
  };
}

function parameterList(parameters) {
  return `(${parameters.map(({ type, components, indexed, name }) => [
    components ? type.replace('tuple', parameterList(components)) : type, indexed && 'indexed', name,
  ].filter(Boolean).join(' ')).join(', ')})`;
}

/// Formats an ABI like the files in tests/support/contracts/signatures.
export const signatures = (abi) => abi.filter(({ name }) => name).map(({ type, name, inputs: parameters, outputs }) =>
  `${type} ${name}${parameterList(parameters)}${outputs?.length ? ` returns ${parameterList(outputs)}` : ''}`);
