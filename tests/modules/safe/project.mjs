// A project whose recipe proposes calls to a real Safe on its own chain.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';

import { Project, top } from '../../support/project.mjs';
import { TransactionService } from '../../fakes/safe/service.mjs';
import { startHostedEndpoint } from '../../support/hosted_endpoint.mjs';
import { DELEGATE, Safe } from '../../support/safe.mjs';

/** A contract that adds 1 to its first storage slot for any call. */
export const COUNTER = `0x${'77'.repeat(20)}`;
export const COUNTING = '0x600160005401600055';
export const REVERTING = '0x60006000fd';
export const CALL = `{ 'add(uint256)', { 7 }, to = '${COUNTER}' }`;
export const BATCH = `{ ${CALL}, { to = '${COUNTER}', data = '0xABCDEF' } }`;

export class SafeProject extends Project {
  static async start(t, version) {
    const project = new SafeProject(t, { KEY: DELEGATE.key, PATH: `${join(top, 'examples/node_modules/.bin')}:${process.env.PATH}` });
    project.safe = await Safe.start(project, version);
    project.service = await TransactionService.start(project, project.safe);
    project.service.delegates.push(DELEGATE.address);
    project.env.SERVICE_KEY = project.service.key;
    await project.safe.rpc('anvil_setCode', COUNTER, COUNTING);
    project.recipe();
    return project;
  }

  /** Writes a recipe. `chain`, `account` and `options` are additional Lua fields, and `body` replaces the proposal. */
  recipe({ name = 'recipe', calls = CALL, chain = '', account = '', options = '', file, body, after = '' } = {}) {
    const service = `service = { url = '${this.service.url}', key = secret('service key', { env = 'SERVICE_KEY' }) }`;
    this.write(`${name}.lua`, `local eth, safe = require 'eth', require 'safe'
      local chain = eth.chain { url = '${this.endpoint?.url ?? this.safe.url}', key = secret('key', { env = 'KEY' }), ${chain} }
      local owners = safe.account { chain = chain, address = '${this.safe.address.toLowerCase()}',
        ${file ? `file = '${file}'` : service}, ${account} }
      ${body ?? `local receipt = owners:propose('change', ${calls}, { ${options} })`}
      ${after}`);
  }

  /** Puts a hosted endpoint in front of the node, for new recipes. */
  async host(options) {
    const endpoint = await startHostedEndpoint(this.safe.url, options);
    this.defer(endpoint.close);
    this.endpoint = endpoint;
    return endpoint;
  }

  /** Runs runbook, checks its exit code, and returns its output on one line. */
  async expect(code, ...args) {
    const ended = await this.runbook(...args);
    assert.equal(ended.code, code, ended.output);
    return ended.output.replace(/\s+/g, ' ');
  }

  run(code, ...args) {
    return this.expect(code, 'run', 'recipe.lua', ...args);
  }

  resume(code, ...args) {
    return this.expect(code, 'resume', '@last', ...args);
  }

  /** The owners execute the newest proposal. */
  execute() {
    return this.safe.execute(this.service.all.at(-1));
  }

  /** The owners execute a Builder file that has one call. */
  executeFile(name = 'batch.json') {
    return this.safe.execute(JSON.parse(this.read(name)).transactions[0]);
  }

  /** The owners execute a rejection. */
  reject() {
    return this.safe.execute({ to: this.safe.address });
  }

  async lastRun() {
    return JSON.parse((await this.runbook('status', '@last', '--output', 'json')).stdout);
  }

  async count() {
    return Number(await this.safe.rpc('eth_getStorageAt', COUNTER, '0x0', 'latest'));
  }

  nonces() {
    return this.service.all.map(({ nonce }) => Number(nonce));
  }
}

/** Declares a test that receives a new project, its Safe and its service. */
export function safeTest(name, check) {
  test(name, async (t) => {
    const project = await SafeProject.start(t);
    await check(project, project.safe, project.service);
  });
}

/** Returns an async function whose calls all wait until it has been called `count` times. */
export function barrier(count) {
  const waiting = [];
  return () => new Promise((resolve) => {
    if (waiting.push(resolve) >= count) waiting.forEach((release) => release());
  });
}
