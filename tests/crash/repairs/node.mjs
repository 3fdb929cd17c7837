// An anvil that mines only on request, and whose blocks and pool can be restored.
import { Agent, request } from 'node:http';

import { anvil } from '../../conformance/systems/eth.mjs';
import { freePort } from '../../support/ports.mjs';

const BASE_FEE = '0x3b9aca00';

export class Node {
  #agent = new Agent({ keepAlive: true });
  #changes = 0;
  #version = 0;
  /** The transactions that wait to be mined, and the mined ones: `{ raw, hash, nonce, to, input }`. */
  pool = [];
  mined = [];

  static async start(project) {
    const node = new Node();
    const port = await freePort();
    node.url = `http://127.0.0.1:${port}`;
    const flags = ['--port', String(port), '--quiet', '--no-mining', '--accounts', '1', '--prune-history', '64'];
    await project.serve([anvil(), ...flags], () => node.rpc('eth_chainId').catch(() => false));
    project.defer(() => node.#agent.destroy());
    return node;
  }

  /** Sends a JSON-RPC body, and returns that of the response. */
  post(body) {
    return new Promise((resolve, reject) => {
      request(this.url, { method: 'POST', agent: this.#agent, headers: { 'content-type': 'application/json' } }, (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (chunk) => (text += chunk)).on('end', () => resolve(text));
      }).on('error', reject).end(body);
    });
  }

  async rpc(method, ...params) {
    const { result, error } = JSON.parse(await this.post(JSON.stringify({ jsonrpc: '2.0', id: 1, method, params })));
    if (error) throw new Error(`${method}: ${error.message}`);
    return result;
  }

  /** Records a transaction that anvil has accepted, and returns it. */
  async accepted(raw, hash) {
    const { nonce, to, input } = await this.rpc('eth_getTransactionByHash', hash);
    const transaction = { raw, hash, nonce: Number(nonce), to, input };
    this.pool = [...this.pool.filter((other) => other.nonce !== transaction.nonce), transaction];
    this.#version = ++this.#changes;
    return transaction;
  }

  async setPool(transactions) {
    await this.rpc('anvil_dropAllTransactions');
    for (const { raw } of transactions) await this.rpc('eth_sendRawTransaction', raw);
    this.pool = transactions;
    this.#version = ++this.#changes;
  }

  async mine(blocks) {
    for (let block = 0; block < blocks; block++) {
      await this.rpc('evm_mine');
      const { transactions } = await this.rpc('eth_getBlockByNumber', 'latest', false);
      this.mined = [...this.mined, ...transactions.map((hash) => this.pool.find((one) => one.hash === hash))];
      this.pool = this.pool.filter(({ hash }) => !transactions.includes(hash));
    }
    this.#version = ++this.#changes;
  }

  /** Returns a function that restores the present state. It invalidates all later snapshots. */
  async snapshot() {
    const { pool, mined } = this;
    const version = this.#version;
    let id = await this.rpc('evm_snapshot');
    return async () => {
      if (this.#version === version) return;
      await this.rpc('evm_revert', id);
      await this.rpc('anvil_setNextBlockBaseFeePerGas', BASE_FEE);
      id = await this.rpc('evm_snapshot');
      await this.setPool(pool);
      this.mined = mined;
      this.#version = version;
    };
  }
}
