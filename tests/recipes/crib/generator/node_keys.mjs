// Node keys that are derived from an index, so every run generates the same ones.
import crypto from 'node:crypto'

import { bytes, ethers, hex } from './bytes.mjs'

const pkcs8 = Buffer.from('302e020100300506032b656e04220420', 'hex')
const spki = Buffer.from('302a300506032b656e032100', 'hex')
export const privateKey = (raw) => crypto.createPrivateKey({ key: Buffer.concat([pkcs8, raw]), format: 'der', type: 'pkcs8' })
export const publicKey = (raw) => crypto.createPublicKey({ key: Buffer.concat([spki, raw]), format: 'der', type: 'spki' })
export const publicBytes = (key) => crypto.createPublicKey(key).export({ format: 'der', type: 'spki' }).subarray(12)

export const peerKey = (index) => bytes(`peer ${index}`, 32)

/// Returns the keys that an OCR3 configuration contains.
export const oracleKeys = (index) => ({
  EthAddress: ethers.getAddress(hex(bytes(`account ${index}`, 20))),
  P2PPeerID: ethers.encodeBase58(Buffer.concat([Buffer.from('002408011220', 'hex'), peerKey(index)])),
  OCR2OnchainPublicKey: bytes(`onchain ${index}`, 20).toString('hex'),
  OCR2OffchainPublicKey: bytes(`offchain ${index}`, 32).toString('hex'),
  OCR2ConfigPublicKey: publicBytes(privateKey(bytes(`config ${index}`, 32))).toString('hex'),
  AptosOnchainPublicKey: bytes(`aptos ${index}`, 32).toString('hex'),
})

/// Returns all keys and bundle IDs of a node.
export const nodeKeys = (index) => ({
  ...oracleKeys(index),
  OCR2BundleID: bytes(`bundle ${index}`, 32).toString('hex'),
  AptosBundleID: bytes(`aptos bundle ${index}`, 32).toString('hex'),
  CSAPublicKey: bytes(`csa ${index}`, 32).toString('hex'),
})
