// Dry runs against the fake Chainlink node.
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';

test('chainlink in a dry run', async (t) => {
  const project = new Project(t, { PASSWORD: 'a long node password' });
  const port = await project.serve([join(dirname(runbook), 'mock-chainlink-node')], ({ stdout }) => /^(\d+)\n/.exec(stdout)?.[1]);
  const url = `http://127.0.0.1:${port}`;
  async function writes() {
    const { counts, jobs, bridges } = await (await fetch(`${url}/stand_in/state`)).json();
    return { jobs, bridges, counts: Object.entries(counts).filter(([name]) => /created|replaced|deleted|replays|transfers/.test(name)) };
  }
  async function execute(status, code, ...command) {
    project.write('call.lua', `local password = secret('node', { env = 'PASSWORD' })
      local node = require('chainlink').node { url = '${url}', email = 'admin@chain.link', password = password }
      local function spec(name)
        return ('type = "bootstrap"\\nschemaVersion = 1\\nname = "%s"\\ncontractID = "0x01"\\nrelay = "evm"\\n'
          .. '[relayConfig]\\nchainID = "11155111"\\n'):format(name)
      end
      step('call', function() ${code} end)`);
    const { code: actual, output } = await project.runbook(...command, 'call.lua');
    assert.equal(actual, status, output);
    return output;
  }
  async function plan(status, code) {
    const before = await writes();
    const output = await execute(status, code, 'plan', '--exit-code');
    assert.deepEqual(await writes(), before);
    return output;
  }
  await execute(0, `node:create_job { toml = spec 'boot' }
    node:put_bridge { name = 'btc', bridge_url = 'http://adapter/old-key' }`, 'run');

  await t.test('create_job and replace_job show the spec and find conflicts', async () => {
    assert.match(await plan(4, `node:create_job { toml = spec 'other' }`), /\+name = "other"/);
    assert.match(await plan(1, `node:create_job { toml = spec 'boot' }`), /already has a job with this name/);
    const replace = `node:replace_job { id = node:job({ name = 'boot' }).id, toml = spec 'boot' }`;
    assert.match(await plan(4, replace), /replaces job \d+ "boot"/);
  });

  await t.test('delete_job is a change only for a job that exists', async () => {
    assert.match(await plan(4, `node:delete_job { name = 'boot' }`), /deletes job \d+ "boot" of type bootstrap/);
    await plan(0, `assert(node:delete_job({ name = 'absent' }).deleted == false)`);
  });

  await t.test('put_bridge hides the old URL', async () => {
    await plan(0, `node:put_bridge { name = 'btc', bridge_url = 'http://adapter/old-key' }`);
    const output = await plan(4, `node:put_bridge { name = 'btc', bridge_url = 'http://adapter/new' }`);
    assert.match(output, /\+http:\/\/adapter\/new/);
    assert.doesNotMatch(output, /old-key/);
  });

  await t.test('the other calls are listed', async () => {
    const output = await plan(4, `node:create_ocr2_key { chain_type = 'evm' } node:create_aptos_key()
      node:replay { block = 7, chain_id = 1 }
      node:transfer { from = '0x${'1'.repeat(40)}', to = '0x${'2'.repeat(40)}', value = '1 ether', chain_id = 1 }`);
    assert.match(output, /OCR2 key bundle of type evm[^]*Aptos key[^]*replay chain 1 from block 7[^]*transfer 1 ether/);
  });
});
