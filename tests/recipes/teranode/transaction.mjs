// Signs a transaction that spends a block reward of a local node.
import { createECDH, createHash, createPrivateKey, sign } from 'node:crypto';

const CURVE_ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n;
const SIGHASH_ALL_FORKID = 0x41;
const FEE = 1000n;

const sha256 = (bytes) => createHash('sha256').update(bytes).digest();
const hash256 = (bytes) => sha256(sha256(bytes));
const withLength = (bytes) => Buffer.concat([Buffer.of(bytes.length), bytes]);
const littleEndian = (value, size) => Buffer.from(value.toString(16).padStart(2 * size, '0'), 'hex').reverse();

function keyPair(secret) {
  const curve = createECDH('secp256k1');
  curve.setPrivateKey(secret);
  const point = curve.getPublicKey();
  const [d, x, y] = [secret, point.subarray(1, 33), point.subarray(33)].map((bytes) => bytes.toString('base64url'));
  const privateKey = createPrivateKey({ format: 'jwk', key: { kty: 'EC', crv: 'secp256k1', d, x, y } });
  return { privateKey, publicKey: curve.getPublicKey(null, 'compressed') };
}

/// Nodes accept only the lower of a signature's two possible S values, so this signs until it gets one.
function signWithLowS(preimage, privateKey) {
  for (;;) {
    const der = sign('sha256', sha256(preimage), privateKey);
    const s = BigInt(`0x${der.toString('hex', 6 + der[3])}`);
    if (s <= CURVE_ORDER / 2n) return Buffer.concat([der, Buffer.of(SIGHASH_ALL_FORKID)]);
  }
}

/// Returns { id, bytes } of a transaction that pays the first output of `coinbase` back to its owner.
/// `coinbase` is in the JSON format of the asset service, and `walletKey` is in hex.
export function spendReward(coinbase, walletKey) {
  const { privateKey, publicKey } = keyPair(Buffer.from(walletKey, 'hex'));
  const amount = BigInt(coinbase.outputs[0].satoshis);
  const script = withLength(Buffer.from(coinbase.outputs[0].lockingScript, 'hex'));
  const [version, sequence, lockTime] = [1, 0xffffffff, 0].map((value) => littleEndian(value, 4));
  const outpoint = Buffer.concat([Buffer.from(coinbase.txid, 'hex').reverse(), littleEndian(0, 4)]);
  const output = Buffer.concat([littleEndian(amount - FEE, 8), script]);
  const preimage = Buffer.concat([
    version, hash256(outpoint), hash256(sequence), outpoint, script, littleEndian(amount, 8), sequence,
    hash256(output), lockTime, littleEndian(SIGHASH_ALL_FORKID, 4),
  ]);
  const unlocking = Buffer.concat([withLength(signWithLowS(preimage, privateKey)), withLength(publicKey)]);
  const bytes = Buffer.concat([version, Buffer.of(1), outpoint, withLength(unlocking), sequence, Buffer.of(1), output, lockTime]);
  return { id: hash256(bytes).reverse().toString('hex'), bytes };
}
