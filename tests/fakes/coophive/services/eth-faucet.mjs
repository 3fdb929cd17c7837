// The faucet: gives ether and tokens of one account to whoever asks, once in a while.
import { randomBytes } from 'node:crypto';
import { createServer } from 'node:http';

import { addressOf } from './address.mjs';
import { loadEthers } from './chain.mjs';
import { onLoopback } from './loopback.mjs';
import { begin, die, told, words } from './told.mjs';

const flags = { 'faucet.amount': '1', 'faucet.tokenamount': '1', 'faucet.minutes': '1440', proxycount: '0' };
for (const word of words) {
  const [, name, value] = /^--?([\w.]+)=(\d+)$/.exec(word) ?? die(`flag provided but not defined: ${word}`, 2);
  if (!(name in flags)) die(`flag provided but not defined: ${word}`, 2);
  flags[name] = value;
}
const randomHash = () => `0x${randomBytes(32).toString('hex')}`;
const { WEB3_PROVIDER, PRIVATE_KEY, TOKEN_ADDRESS } = process.env;
if (!/^(0x)?[0-9a-fA-F]{64}$/.test(PRIVATE_KEY ?? '')) die('panic: invalid private key');

await begin('eth-faucet');
const account = addressOf(PRIVATE_KEY);
const give = told().chain === false ? () => [randomHash(), randomHash()] : await openAccount();

/// Sends ether and tokens, and returns the hashes.
async function openAccount() {
  const ethers = loadEthers();
  const url = onLoopback(WEB3_PROVIDER ?? 'http://localhost:8545');
  await fetch(url).catch(() => die(`panic: cannot connect to the web3 provider ${WEB3_PROVIDER}`, 2));
  const wallet = new ethers.NonceManager(new ethers.Wallet(PRIVATE_KEY, new ethers.JsonRpcProvider(url)));
  const token = new ethers.Contract(TOKEN_ADDRESS, ['function transfer(address, uint256) returns (bool)'], wallet);
  return async (to) => {
    const ether = await wallet.sendTransaction({ to, value: ethers.parseEther(flags['faucet.amount']) });
    const tokens = await token.transfer(to, ethers.parseEther(flags['faucet.tokenamount']));
    return [ether.hash, tokens.hash];
  };
}

const claims = new Map(); // when an address or a client last got something

async function claim(body, client) {
  let given;
  try {
    given = JSON.parse(body);
  } catch {
    return [400, 'malformed JSON'];
  }
  const isRight = Object.keys(given).join() === 'address' && /^0x[0-9a-fA-F]{40}$/.test(given.address);
  if (!isRight) return [400, 'unknown field or no address'];
  const since = Date.now() - Number(flags['faucet.minutes']) * 60000;
  const takers = [given.address.toLowerCase(), client];
  if (takers.some((taker) => claims.get(taker) > since)) return [429, 'you have exceeded the rate limit'];
  for (const taker of takers) claims.set(taker, Date.now());
  const [ether, tokens] = await give(given.address);
  return [200, `Txhash: ${ether}, TokenTxhash: ${tokens}`];
}

/// Whom the last proxies in front of it name, as many as it is told of.
function clientOf({ headers, socket }) {
  const proxies = Number(flags.proxycount);
  return proxies === 0 ? socket.remoteAddress : headers['x-forwarded-for']?.split(',').at(-proxies)?.trim();
}

const server = createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  const asked = `${request.method} ${request.url}`;
  if (asked === 'GET /api/info') {
    response.end(JSON.stringify({ account, network: 'testnet', payout: flags['faucet.amount'], symbol: 'ETH' }));
  } else if (asked === 'POST /api/claim') {
    const [status, msg] = await claim(body, clientOf(request)).catch(({ message }) => [500, message]);
    response.writeHead(status).end(JSON.stringify({ msg }));
  } else {
    response.writeHead(404).end();
  }
});
server.on('error', ({ message }) => die(message)).listen(told().port ?? 8080, '127.0.0.1');
