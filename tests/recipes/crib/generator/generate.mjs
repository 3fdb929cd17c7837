// Writes the generated test data. For the command, see "Test data" in ../README.md.
import fs from 'node:fs'

import { ethers, hex } from './bytes.mjs'
import { nodeKeys, peerKey } from './node_keys.mjs'
import { defaultSecrets, setConfig } from './ocr3.mjs'
import { block, number } from './protobuf.mjs'
import { scenarioVectors } from './scenarios.mjs'

const DATA = new URL('../data/', import.meta.url)
const ETH_VECTORS = '../../../modules/eth/chainlink_vectors.json'
// The first account of every development chain.
const SENDER_KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80'

const read = (name) => JSON.parse(fs.readFileSync(new URL(name, DATA)))
const write = (name, value) => fs.writeFileSync(new URL(name, DATA), JSON.stringify(value, null, 1) + '\n')
const without = (pattern, object) => Object.fromEntries(Object.entries(object).filter(([name]) => !pattern.test(name)))
const five = (first) => [0, 1, 2, 3, 4].map((offset) => first + offset)

const config = read('ocr_config.json').OracleConfig
const { contract } = read('rendering.json')
const ethVectors = read(ETH_VECTORS)
const cluster = five(100)
const multichainNodes = cluster.map(nodeKeys)
const nodes = multichainNodes.map((keys) => ({ ...without(/^Aptos/, keys), CSAPublicKey: `csa_${keys.CSAPublicKey}` }))

function setConfigVector(name, chosen, chainID, multichain) {
  const call = setConfig({
    chosen, config, contract, chain_id: chainID, config_count: 1, multichain, aptos: chosen.map(() => multichain),
  })
  return {
    name, nodes: chosen, oracleConfig: config, sharedSecret: defaultSecrets.shared_secret,
    ephemeralSk: defaultSecrets.ephemeral_key, reportingPluginConfig: '0x', multichainSigners: multichain,
    signers: call.signers, transmitters: call.transmitters, f: call.f, onchainConfig: '0x', offchainConfigVersion: 30,
    offchainConfig: call.offchain_config, setConfigCalldata: call.calldata, chainID, contractAddress: contract,
    configCount: 1, configDigest: call.config_digest,
  }
}

function registryVectors() {
  const hashed = (id) => ethers.keccak256(ethers.AbiCoder.defaultAbiCoder().encode(['string', 'string'], id.split('@')))
  const capabilityConfig = (...fields) => hex(Buffer.concat([block(1, Buffer.alloc(0)), ...fields]))
  const trigger = Buffer.concat([block(1, number(1, 20n)), block(2, number(1, 60n)), number(3, 2n)])
  return {
    hashedCapabilityIds: Object.fromEntries(Object.keys(ethVectors.hashedCapabilityIds).map((id) => [id, hashed(id)])),
    peerIdToBytes32: Object.fromEntries(cluster.map((index) => [nodeKeys(index).P2PPeerID, hex(peerKey(index))])),
    capabilityConfigProto: {
      emptyDefault: capabilityConfig(),
      remoteTrigger_20s_60s_min2: capabilityConfig(block(2, trigger)),
      remoteTarget_signedReportSignatures: capabilityConfig(block(3, block(1, Buffer.from('signed_report.Signatures')))),
    },
  }
}

async function payment(chainId, nonce, gasPrice) {
  const common = { nonce, to: nodes[0].EthAddress, value: '50000000000000000', data: '0x' }
  const raw = await new ethers.Wallet(SENDER_KEY).signTransaction({ ...common, type: 0, chainId, gasPrice, gasLimit: 21000 })
  return { options: { ...common, chain_id: chainId, gas_price: gasPrice, gas: 21000 }, raw, hash: ethers.keccak256(raw) }
}

const vectors = [
  setConfigVector('five nodes', nodes, 11155111, false),
  setConfigVector('four nodes, without the bootstrap node', nodes.slice(1), 1337, false),
  setConfigVector('five nodes with EVM and Aptos signers', multichainNodes, 11155111, true),
]

write('PublicKeys.json', nodes)
write('node_sets.json', {
  Workflow: { NodeKeys: five(200).map(nodeKeys) },
  StreamsTrigger: { NodeKeys: five(300).map((index) => without(/^(OCR2|Aptos)/, nodeKeys(index))) },
})
write('ocr3_setconfig_vectors.json', vectors)
write('capabilities_registry_vectors.json', registryVectors())
write('scenarios.json', scenarioVectors(config, contract))
write(ETH_VECTORS, {
  ...ethVectors,
  eip55: vectors[0].signers,
  setConfig: vectors.map((vector) => without(/^(name|nodes|oracleConfig|sharedSecret|ephemeralSk|reporting)/, vector)),
  transactions: [await payment(1337, 7, '2000000000'), await payment(11155111, 0, '3141592654')],
})
