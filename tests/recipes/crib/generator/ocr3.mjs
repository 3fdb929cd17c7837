// A second implementation of the OCR3 setConfig call, which shares no code with the recipes.
import crypto from 'node:crypto'

import { ethers, hex, keccak } from './bytes.mjs'
import { privateKey, publicBytes, publicKey } from './node_keys.mjs'
import { block, filled, number, varint } from './protobuf.mjs'

export const defaultSecrets = {
  shared_secret: hex(keccak(Buffer.from('shared')).subarray(0, 16)), ephemeral_key: hex(keccak(Buffer.from('ephemeral'))),
}

const pluginFields = ['maxQueryLengthBytes', 'maxObservationLengthBytes', 'maxOutcomeLengthBytes', 'maxReportLengthBytes',
  'maxReportCount', 'maxBatchSize', 'outcomePruningThreshold', 'requestTimeout', 'historical_outcome_expiry_seq_nr_span']
function plugin(config, timeout) {
  if (typeof config === 'string') return Buffer.from(config.slice(2), 'hex')
  return Buffer.concat(pluginFields.map((name, index) => {
    if (config[name] === undefined) return Buffer.alloc(0)
    if (name !== 'requestTimeout') return number(index + 1, BigInt(config[name]))
    return block(index + 1, Buffer.concat([number(1, timeout / 1000n), number(2, timeout % 1000n * 1000000n)]))
  }))
}

function offchainConfig(s) {
  const ns = (name) => BigInt(s.config[name] ?? 0) * 1000000n
  const times = (first, names) => names.map((name, index) => number(first + index, ns(name)))
  const own = privateKey(Buffer.from(s.ephemeral_key.slice(2), 'hex'))
  const secret = Buffer.from(s.shared_secret.slice(2), 'hex')
  const encryptions = s.chosen.map((node) => {
    const peer = publicKey(Buffer.from(node.OCR2ConfigPublicKey, 'hex'))
    const point = crypto.diffieHellman({ privateKey: own, publicKey: peer })
    const cipher = crypto.createCipheriv('aes-128-ecb', keccak(point).subarray(0, 16), null).setAutoPadding(false)
    return block(3, Buffer.concat([cipher.update(secret), cipher.final()]))
  })
  const schedule = s.config.TransmissionSchedule === 'auto' ? [s.chosen.length] : s.config.TransmissionSchedule
  return Buffer.concat([
    ...times(25, ['DeltaProgressMillis', 'DeltaResendMillis', 'DeltaRoundMillis', 'DeltaGraceMillis', 'DeltaStageMillis']),
    number(30, BigInt(s.config.MaxRoundsPerEpoch ?? 0)),
    filled(31, Buffer.concat(schedule.map(varint))),
    ...s.chosen.map((node) => block(32, Buffer.from(node.OCR2OffchainPublicKey, 'hex'))),
    ...s.chosen.map((node) => block(33, Buffer.from(node.P2PPeerID))),
    filled(34, plugin(s.reporting_plugin_config ?? '0x', s.timeout ?? 0n)),
    ...times(35, ['MaxDurationQueryMillis', 'MaxDurationObservationMillis', 'MaxDurationAcceptMillis', 'MaxDurationTransmitMillis']),
    block(39, Buffer.concat([block(1, publicBytes(own)), block(2, keccak(secret)), ...encryptions])),
    ...times(40, ['DeltaInitialMillis', 'DeltaCertifiedCommitRequestMillis']),
    s.initialization === undefined ? Buffer.alloc(0) : Buffer.concat([varint(42 << 3), varint(s.initialization)]),
  ])
}

function signer(s, node, position) {
  if (!s.multichain) return ethers.getAddress('0x' + node.OCR2OnchainPublicKey)
  return '0x' + '011400' + node.OCR2OnchainPublicKey + (s.aptos[position] ? '052000' + node.AptosOnchainPublicKey : '')
}

/// Returns the arguments, calldata and digest for a scenario whose nodes are in `chosen`.
export function setConfig(scenario) {
  const s = { ...defaultSecrets, ...scenario }
  const coder = ethers.AbiCoder.defaultAbiCoder()
  const type = s.multichain ? 'bytes[]' : 'address[]'
  const types = [type, 'address[]', 'uint8', 'bytes', 'uint64', 'bytes']
  const config = offchainConfig(s)
  const values = [s.chosen.map((node, position) => signer(s, node, position)), s.chosen.map((node) => node.EthAddress),
    s.config.MaxFaultyOracles ?? 0, '0x', 30, hex(config)]
  const selector = ethers.id(`setConfig(${types.join(',')})`).slice(0, 10)
  const calldata = selector + coder.encode(types, values).slice(2)
  const digest = keccak(coder.encode(['uint256', 'address', 'uint64', ...types], [s.chain_id, s.contract, s.config_count, ...values]))
  return { signers: values[0], transmitters: values[1], f: values[2], offchain_config: values[5], calldata,
    config_digest: (s.multichain ? '0x000e' : '0x0001') + hex(digest).slice(6) }
}
