// A run leaves a dead endpoint for another one of the same chain.
import assert from 'node:assert/strict';
import test from 'node:test';

import { start } from '../../conformance/systems/eth.mjs';
import { listen } from '../../support/traps.mjs';
import { PAYEE, SENDER_KEY, SignerProject } from './signer_project.mjs';

const TRANSFER = `chain:transfer { to = '${PAYEE}', value = 1000 }`;
const CHECK = "assert(require('fs').exists 'online', 'offline')";

/** Returns a project whose run has paid through an endpoint that is now dead. */
async function failed(t, steps) {
  const project = await SignerProject.create(t, { KEY: SENDER_KEY });
  let isDead = false;
  project.env.RPC_URL = await listen(project, async (incoming, body, response) => {
    if (isDead) return response.writeHead(410).end();
    return response.end(await (await fetch(project.url, { method: 'POST', headers: { 'content-type': 'application/json' }, body })).text());
  });
  project.write('r.lua', `local chain = require('eth').chain { url = env 'RPC_URL', key = secret('key', { env = 'KEY' }) }\n${steps}`);
  assert.match(await project.run(1), /offline/);
  isDead = true;
  project.write('online', '');
  return project;
}

const RECIPES = {
  'a finished step': `step('pay', function() ${TRANSFER} end) step('check', function() ${CHECK} end)`,
  'the failed step': `step('pay', function() ${TRANSFER} ${CHECK} end)`,
};
for (const [name, steps] of Object.entries(RECIPES)) {
  test(`the payment of ${name} is kept without a question`, async (t) => {
    const project = await failed(t, `${steps} step('pay more', function() ${TRANSFER} end)`);
    project.env.RPC_URL = project.url;
    assert.doesNotMatch(await project.exits(0, 'resume'), /warning/);
    assert.equal(await project.paid(), 2000);
  });
}

test('an endpoint of another chain is rejected', async (t) => {
  const project = await failed(t, RECIPES['a finished step']);
  project.env.RPC_URL = (await start(project)).url;
  assert.match(await project.exits(12, 'resume'), /RB1209/);
  project.env.RPC_URL = project.url;
  await project.exits(0, 'resume');
  assert.equal(await project.paid(), 1000);
});
