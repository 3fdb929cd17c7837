// The address of a private key, without any package.
import { createECDH } from 'node:crypto';

const rotate = (lane, by) => ((lane << by) | (lane >> (64n - by))) & 0xffffffffffffffffn;

/// The permutation of SHA-3 on 25 lanes, lane x + 5y.
function permute(lanes) {
  let register = 1;
  for (let round = 0; round < 24; round++) {
    const columns = [0, 1, 2, 3, 4].map((x) => [0, 5, 10, 15, 20].reduce((sum, y) => sum ^ lanes[x + y], 0n));
    for (let i = 0; i < 25; i++) lanes[i] ^= columns[(i + 4) % 5] ^ rotate(columns[(i + 1) % 5], 1n);
    for (let [x, y, i, moved] = [1, 0, 1, lanes[1]]; i <= 24; i++) {
      [x, y] = [y, (2 * x + 3 * y) % 5];
      [lanes[x + 5 * y], moved] = [rotate(moved, BigInt(((i * (i + 1)) / 2) % 64)), lanes[x + 5 * y]];
    }
    for (let row = 0; row < 25; row += 5) {
      const old = lanes.slice(row, row + 5);
      for (let x = 0; x < 5; x++) lanes[row + x] = old[x] ^ (~old[(x + 1) % 5] & old[(x + 2) % 5]);
    }
    for (let bit = 0; bit < 7; bit++) {
      register = ((register << 1) ^ ((register >> 7) * 0x71)) % 256;
      if (register & 2) lanes[0] ^= 1n << ((1n << BigInt(bit)) - 1n);
    }
  }
}

/// Of less than 136 bytes. What node calls sha3-256 pads otherwise.
function keccak256(bytes) {
  const block = Buffer.alloc(200);
  bytes.copy(block);
  block[bytes.length] ^= 0x01;
  block[135] ^= 0x80;
  const lanes = new BigUint64Array(block.buffer.slice(block.byteOffset, block.byteOffset + 200));
  permute(lanes);
  return Buffer.from(lanes.buffer).toString('hex', 0, 32);
}

/// With the capital letters that make it a checked one.
export function checksummed(address) {
  const digits = address.toLowerCase().replace(/^0x/, '');
  const hash = keccak256(Buffer.from(digits));
  return `0x${[...digits].map((c, i) => (parseInt(hash[i], 16) > 7 ? c.toUpperCase() : c)).join('')}`;
}

export function addressOf(privateKey) {
  const pair = createECDH('secp256k1');
  pair.setPrivateKey(privateKey.replace(/^0x/, ''), 'hex');
  return checksummed(keccak256(pair.getPublicKey().subarray(1)).slice(24));
}
