// node sign.mjs KEY COUNT: writes the transfers of ethers.mjs to signed.json, signed for a new anvil.
import { writeFileSync } from 'node:fs';
import { Wallet, parseUnits, toBeHex } from 'ethers';

const [key, count] = process.argv.slice(2);
const wallet = new Wallet(key);
const common = { chainId: 31337, value: 1, gasLimit: 21_000, maxFeePerGas: parseUnits('100', 'gwei'), maxPriorityFeePerGas: 1 };
const signed = await Promise.all(Array.from({ length: Number(count) }, (_, nonce) =>
  wallet.signTransaction({ ...common, to: toBeHex(0xf00d0000 + nonce, 20), nonce })));
writeFileSync('signed.json', JSON.stringify(signed));
