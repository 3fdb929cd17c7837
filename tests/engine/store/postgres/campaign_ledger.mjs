// The systems that the campaign's runs act on, and the true count of each side effect.
import * as fs from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { rpc, start as startAnvil } from '../../../conformance/systems/eth.mjs';
import { ADDRESS } from './hosts.mjs';

// anvil's first account.
export const PAYER = '0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266';
export const PAYER_KEY = '0xac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80';

const KINDS = ['payment', 'payment', 'creates', 'command, local probe', 'command, remote probe', 'command', 'request, remote probe', 'request'];

export class Ledger {
  effects = [];
  /** The hosts whose disks can hold side effects. */
  hosts = [];
  #site;
  #anvil;
  #losses = new Map();

  /** Starts the servers, and returns the environment variables of campaign.lua. */
  async start(site) {
    this.#site = site;
    this.#anvil = (await startAnvil(site)).url;
    const CHAIN_URL = await site.expose(ADDRESS.chain, this.#anvil, async ({ body, from }, forward) => {
      const response = await forward();
      return body.includes('eth_sendRawTransaction') ? this.#acknowledge(from, response) : response;
    });
    const SERVICE_URL = await site.listen(ADDRESS.service, ({ method, url, from }) => {
      if (method === 'GET') return new Response(String(this.entries(url.slice(1)).length));
      fs.appendFileSync(site.path(`shared${url}`), `${this.hosts.find(({ address }) => address === from).name}\n`);
      return this.#acknowledge(from, new Response('done'));
    });
    return { CHAIN_URL, SERVICE_URL, PAYER_KEY };
  }

  async #acknowledge(address, response) {
    const onLoss = this.#losses.get(address);
    this.#losses.delete(address);
    onLoss?.(true);
    await sleep(50);
    return onLoss ? undefined : response;
  }

  /** Drops the response to the next payment or POST of `host`. Returns false if there is none within a second. */
  async loseResponse(host) {
    if (this.#losses.has(host.address)) return false;
    const isLost = await Promise.race([new Promise((resolve) => this.#losses.set(host.address, resolve)), sleep(1000, false)]);
    if (!isLost) this.#losses.delete(host.address);
    return isLost;
  }

  /** Returns a new side effect of a random kind. */
  plan(random) {
    const number = this.effects.length + 1;
    const effect = { name: `effect-${number}`, kind: random.pick(...KINDS), address: `0x37${String(number).padStart(38, '0')}` };
    this.effects.push(effect);
    return effect;
  }

  /**
   * Returns { host, time } for each time that a command or request took effect. The host is empty if the command was
   * killed just after it had created its file.
   */
  entries(name) {
    const local = this.hosts.flatMap((host) => [1, 2].map((checkout) => host.path(`made/${name}`, checkout)));
    return [this.#site.path(`shared/${name}`), ...local].filter(fs.existsSync)
      .flatMap((file) => fs.readFileSync(file, 'utf8').trimEnd().split('\n').map((host) => ({ host, time: fs.statSync(file).mtimeMs })));
  }

  async count({ name, kind, address }) {
    return kind === 'payment' ? Number(await rpc(this.#anvil, 'eth_getBalance', address, 'latest')) : this.entries(name).length;
  }

  async transactionCount() {
    return Number(await rpc(this.#anvil, 'eth_getTransactionCount', PAYER, 'pending'));
  }
}
