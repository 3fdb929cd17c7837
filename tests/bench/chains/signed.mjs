// node signed.mjs URL: the least that the node needs for the transfers of sign.mjs. It sends them in batches, and reads each receipt.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { json } from 'node:stream/consumers';

const BATCH = 100;

/** Calls the method with each of the values, and returns the results. */
async function callEach(method, values) {
  const results = [];
  for (let first = 0; first < values.length; first += BATCH) {
    const calls = values.slice(first, first + BATCH).map((value, id) => ({ jsonrpc: '2.0', id, method, params: [value] }));
    const sent = request(process.argv[2], { method: 'POST', headers: { 'content-type': 'application/json' } });
    const [response] = await once(sent.end(JSON.stringify(calls)), 'response');
    for (const { id, result, error } of await json(response)) {
      assert.ifError(error);
      results[first + id] = result;
    }
  }
  return results;
}

let pending = await callEach('eth_sendRawTransaction', JSON.parse(readFileSync('signed.json')));
while (pending.length > 0) {
  const receipts = await callEach('eth_getTransactionReceipt', pending);
  pending = pending.filter((_, index) => receipts[index] === null);
}
