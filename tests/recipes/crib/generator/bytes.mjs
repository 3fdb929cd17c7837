// Byte strings, and the ethers package from the directory that the command line names.
import crypto from 'node:crypto'
import { createRequire } from 'node:module'
import { resolve } from 'node:path'

if (process.argv.length !== 3) throw new Error('usage: node generate.mjs DIRECTORY_WITH_NODE_MODULES')
export const { ethers } = createRequire(`${resolve(process.argv[2])}/`)('ethers')

export const bytes = (label, size) => crypto.createHash('shake256', { outputLength: size }).update(label).digest()
export const hex = (buffer) => '0x' + Buffer.from(buffer).toString('hex')
export const keccak = (buffer) => Buffer.from(ethers.keccak256(buffer).slice(2), 'hex')
