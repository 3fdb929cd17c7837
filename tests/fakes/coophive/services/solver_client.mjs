// How the others speak to the solver, at the address that it registered.
import { randomBytes } from 'node:crypto';
import * as http from 'node:http';
import * as https from 'node:https';

import { onLoopback } from './loopback.mjs';
import { die, seconds } from './told.mjs';

/// Ends the program if nobody registered.
export async function findSolver(chain, address) {
  const registered = await chain.solverUrl(address);
  if (!registered) die(`no solver found for address: ${address}`);
  const base = `${onLoopback(registered)}/api/v1`;
  const ask = async (method, path, body) => {
    const response = await fetch(`${base}/${path}`, {
      method,
      body: Buffer.isBuffer(body) ? body : JSON.stringify(body),
    });
    if (!response.ok) throw new Error((await response.text()).trim());
    return Buffer.from(await response.arrayBuffer());
  };
  return {
    base,
    get: async (path) => JSON.parse(await ask('GET', path)),
    bytes: (path) => ask('GET', path),
    post: async (path, body) => JSON.parse(await ask('POST', path, body)),
  };
}

/// Resolves when the websocket has closed; rejects if it cannot be opened.
function listen(base) {
  const headers = {
    Connection: 'Upgrade',
    Upgrade: 'websocket',
    'Sec-WebSocket-Version': 13,
    'Sec-WebSocket-Key': randomBytes(16).toString('base64'),
  };
  return new Promise((resolve, reject) => {
    (base.startsWith('https:') ? https : http)
      .get(`${base}/ws`, { headers })
      .on('upgrade', (response, socket) =>
        socket
          .on('close', resolve)
          .on('error', () => {})
          .resume(),
      )
      .on('response', ({ statusCode }) => reject(new Error(`bad handshake: ${statusCode}`)))
      .on('error', reject);
  });
}

/// For ever: connects, and again when the solver is gone, which it says. It does not say that it has succeeded.
export async function stayConnected(solver) {
  for (;;) {
    const problem = await listen(solver.base).then(
      () => 'Read error: websocket: close 1006 (abnormal closure): unexpected EOF',
      ({ message }) => `WebSocket connection failed: ${message}`,
    );
    console.log(`${problem}\nReconnecting in 2 seconds...`);
    await seconds(2);
  }
}

const randomHash = () => `0x${randomBytes(32).toString('hex')}`;

/// Accepts what this account has ordered and others have done, and takes its files.
async function acceptResults(solver, chain, deals) {
  const taken = new Map();
  for (const { id, job_creator, state } of deals) {
    if (job_creator !== chain.address || state !== 2) continue;
    const result = await solver.get(`deals/${id}/result`);
    if (!result.error) taken.set(id, await solver.bytes(`deals/${id}/files`));
    await solver.post(`deals/${id}/txs/job_creator`, { accept_result: randomHash() });
  }
  return taken;
}

/// Orders a job, says the number of each state of its deal, and returns that with its result, and its files if it has
/// not failed. Waits for ever if the solver forgets it, or this account cannot pay.
export async function order(solver, chain, job, log, say = () => {}) {
  await acceptResults(solver, chain, await solver.get('deals')); // of an earlier program that was ended
  const { id } = await solver.post('job_offers', { ...job, job_creator: chain.address });
  let files;
  for (let said = 0; ; await seconds(0.1)) {
    const deals = await solver.get('deals').catch(() => []);
    const deal = deals.find(({ job_offer }) => job_offer === id);
    while (said <= deal?.state) say(said++);
    if (deal?.state === 0 && !deal.transactions.job_creator.agree) {
      await agree(solver, chain, deal, 'job_creator', log);
    }
    files = (await acceptResults(solver, chain, deals)).get(deal?.id) ?? files;
    if (deal?.state === 3) return { deal, files, result: await solver.get(`deals/${deal.id}/result`) };
  }
}

/// Agrees to a deal. Says why, and waits, where the account cannot pay.
export async function agree(solver, chain, deal, role, log) {
  const reason = await chain.cannotPay();
  if (reason) {
    log('error submitting controller.Agree() tx', reason);
    await seconds(1);
  } else {
    await solver.post(`deals/${deal.id}/txs/${role}`, { agree: randomHash() });
  }
}
