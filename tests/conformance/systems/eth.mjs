// Transactions on anvil. Each case has an account of its own, whose nonce counts its transactions.
import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

import { top } from '../../support/project.mjs';
import { trapRequest } from '../../support/traps.mjs';

export async function rpc(url, method, ...params) {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
  const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
  return (await response.json()).result;
}

/** Returns the path of the program. */
export function anvil() {
  const packages = join(top, 'examples/node_modules/@foundry-rs');
  return join(packages, readdirSync(packages).find((name) => name.startsWith('anvil-')), 'bin/anvil');
}

export async function start(project, ...flags) {
  const address = await project.serve([anvil(), '--port', '0', ...flags], ({ output }) => /Listening on (\S+)\n/.exec(output)?.[1]);
  return { url: `http://${address}` };
}

/** Sets the environment variable KEY to the key of a new, funded account. Returns a function that reads its nonce. */
export async function fundAccount(project, url) {
  project.env.KEY = `0x${createHash('sha256').update(project.id).digest('hex')}`;
  project.write('address.lua', `output { address = require('eth').address_of(secret('key', { env = 'KEY' })) }`);
  const address = /0x\w{40}/.exec((await project.runbook('run', 'address.lua', '--output', 'quiet')).stdout)[0];
  await rpc(url, 'anvil_setBalance', address, '0xde0b6b3a7640000');
  return async () => Number(await rpc(url, 'eth_getTransactionCount', address, 'latest'));
}

function row(call) {
  return async (project, { url }) => {
    const to = `0x${createHash('sha1').update(project.id).digest('hex')}`;
    const trapped = await trapRequest(project, url, /eth_sendRawTransaction/);
    if (call.includes(':send')) await rpc(url, 'anvil_setCode', to, '0x00');
    return {
      // The held request must not time out and be retried before the step is interrupted.
      setup: `local to, chain = '${to}', eth.chain { url = '${trapped}', request_timeout = '10m', key = secret('key', { env = 'KEY' }) }`,
      call,
      count: await fundAccount(project, url),
    };
  };
}

export const rows = {
  'eth.transfer': row(`chain:transfer { to = to, value = 1000 }`),
  'eth.send': row(`chain:send { 'pause()', to = to }`),
  'eth.top_up': row(`chain:top_up { to = to, target = 1000 }`),
  'eth.deploy': row(`chain:deploy { artifact = { abi = {}, bytecode = '0x60016000f3' } }`),
};
