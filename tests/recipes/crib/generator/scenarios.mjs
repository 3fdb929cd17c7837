// The edge cases of the OCR3 configuration.
import { bytes, ethers, hex } from './bytes.mjs'
import { oracleKeys } from './node_keys.mjs'
import { setConfig } from './ocr3.mjs'

const nodes = Array.from({ length: 31 }, (_, index) => oracleKeys(index))
const secrets = (label) => ({ shared_secret: hex(bytes(`secret ${label}`, 16)), ephemeral_key: hex(bytes(`key ${label}`, 32)) })
const all = (size) => Array(size).fill(true)
const scenarios = [
  { name: 'seven nodes, two stages', first: 0, count: 7, config: { MaxFaultyOracles: 2, TransmissionSchedule: [3, 4] } },
  { name: 'all at once', first: 3, count: 5, config: { TransmissionSchedule: 'auto' } },
  { name: 'one node, nobody faulty', first: 9, count: 1, config: { MaxFaultyOracles: 0, TransmissionSchedule: [1] } },
  { name: 'no schedule', first: 0, count: 4, config: { TransmissionSchedule: [] } },
  { name: 'stages of nobody', first: 0, count: 4, config: { TransmissionSchedule: [0, 4, 0, 0] } },
  { name: 'thirty-one nodes', first: 0, count: 31, config: { MaxFaultyOracles: 10, TransmissionSchedule: 'auto' } },
  { name: 'thirty-one stages', first: 0, count: 31, config: { MaxFaultyOracles: 10, TransmissionSchedule: Array(31).fill(1) } },
  { name: 'secrets of its own', first: 1, count: 4, ...secrets('a') },
  { name: 'secrets of its own, many nodes', first: 2, count: 16, config: { MaxFaultyOracles: 5 }, ...secrets('b') },
  { name: 'second config', first: 0, count: 4, config_count: '2' },
  { name: 'config count beyond 32 bits', first: 0, count: 4, config_count: '4294967301' },
  { name: 'greatest config count', first: 0, count: 4, config_count: '18446744073709551615', ...secrets('c') },
  { name: 'another chain and contract', first: 4, count: 4, chain_id: '42161', contract: '0x5FbDB2315678afecb367f032d93F642f64180aa3' },
  { name: 'chain id beyond 2^53', first: 4, count: 4, chain_id: '115792089237316195423570985008687907853' },
  { name: 'plugin config as hex', first: 0, count: 4, reporting_plugin_config: '0x0880897a2014' },
  { name: 'plugin config, every field', first: 0, count: 4, timeout: 20000n, reporting_plugin_config: { maxQueryLengthBytes: 1000000,
    maxObservationLengthBytes: 1000001, maxOutcomeLengthBytes: 1000002, maxReportLengthBytes: 4294967295, maxReportCount: 20,
    maxBatchSize: 127, outcomePruningThreshold: '18446744073709551615', requestTimeout: '20s', historical_outcome_expiry_seq_nr_span: 128 } },
  { name: 'plugin config, zeros and a fraction', first: 0, count: 4, timeout: 1500n, reporting_plugin_config: { maxQueryLengthBytes: 0,
    maxBatchSize: 300, requestTimeout: '1500ms' } },
  { name: 'plugin config, no time to wait', first: 0, count: 4, timeout: 0n, reporting_plugin_config: { requestTimeout: '0s' } },
  { name: 'plugin config, nothing in it', first: 0, count: 4, reporting_plugin_config: {} },
  { name: 'field 42', first: 0, count: 4, max_duration_initialization: '3s', initialization: 3000000000n },
  { name: 'field 42, zero', first: 0, count: 4, max_duration_initialization: '0s', initialization: 0n },
  { name: 'field 42, two days', first: 0, count: 4, max_duration_initialization: '48h', initialization: 172800000000000n, ...secrets('d') },
  { name: 'times beyond 2^53 nanoseconds', first: 0, count: 4, config: { DeltaStageMillis: 9223372036854, DeltaProgressMillis: 10000000000 } },
  { name: 'times of nothing', first: 0, count: 4, config: { DeltaGraceMillis: 0, DeltaStageMillis: 0, MaxDurationQueryMillis: 0 } },
  { name: 'times that are missing', first: 0, count: 4, remove: ['DeltaGraceMillis', 'MaxDurationTransmitMillis', 'MaxFaultyOracles'] },
  { name: 'multichain, Aptos everywhere', first: 0, count: 7, multichain: true, aptos: all(7), config: { MaxFaultyOracles: 2 } },
  { name: 'multichain, no Aptos', first: 0, count: 4, multichain: true, aptos: [] },
  { name: 'multichain, Aptos here and there', first: 5, count: 5, multichain: true, aptos: [false, true, false, true, true], config_count: '9' },
  { name: 'multichain, all of it', first: 0, count: 31, multichain: true, aptos: all(31), config_count: '3', chain_id: '1337', timeout: 5000n,
    config: { MaxFaultyOracles: 10, TransmissionSchedule: 'auto' }, reporting_plugin_config: { maxReportCount: 5, requestTimeout: '5s' },
    max_duration_initialization: '10s', initialization: 10000000000n, ...secrets('e') },
]

function withExpected(given, config, contract) {
  const s = { chain_id: '11155111', contract, config_count: '1', multichain: false, aptos: [], ...given,
    config: { ...config, ...given.config } }
  for (const name of s.remove ?? []) delete s.config[name]
  const { calldata, ...expected } = setConfig({ ...s, chosen: nodes.slice(s.first, s.first + s.count) })
  for (const name of ['timeout', 'initialization', 'remove']) delete s[name]
  return { ...s, expected: { ...expected, calldata_keccak256: ethers.keccak256(calldata) } }
}

/// Returns the contents of scenarios.json. Each scenario overrides parts of `config`.
export const scenarioVectors = (config, contract) =>
  ({ nodes, scenarios: scenarios.map((given) => withExpected(given, config, contract)) })
