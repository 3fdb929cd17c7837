// The mock Chainlink node of examples/demo/chainlink, which counts its writes.
import { dirname, join } from 'node:path';

import { runbook } from '../../support/project.mjs';
import { trapRequest } from '../../support/traps.mjs';

const MOCK = join(dirname(runbook), 'mock-chainlink-node');

const SETUP = `local node = chainlink.node { url = url, email = 'admin@chain.link', password = secret('node', { env = 'PASSWORD' }) }
local function spec(contract)
  return ([[
type = "bootstrap"
schemaVersion = 1
name = "boot"
contractID = "%s"
relay = "evm"
[relayConfig]
chainID = "11155111"
]]):format(contract)
end`;

function row(request, counter, call, setup = '') {
  return async (project) => {
    project.env.PASSWORD = 'a long node password';
    const url = `http://127.0.0.1:${await project.serve([MOCK], ({ stdout }) => /^(\d+)\n/.exec(stdout)?.[1])}`;
    return {
      setup: `local url = '${await trapRequest(project, url, request)}'\n${SETUP}\n${setup}`,
      call,
      count: async () => (await (await fetch(`${url}/stand_in/state`)).json()).counts[counter] ?? 0,
    };
  };
}

export const rows = {
  'chainlink.create_ocr2_key': row(/^POST \/v2\/keys/, 'ocr2_keys_created', `node:create_ocr2_key { chain_type = 'evm' }`),
  'chainlink.create_aptos_key': row(/^POST \/v2\/keys/, 'aptos_keys_created', `node:create_aptos_key()`),
  'chainlink.create_job': row(/^POST \/v2\/jobs/, 'jobs_created', `node:create_job { toml = spec '0x01' }`),
  'chainlink.replace_job': row(
    /^PUT \/v2\/jobs/,
    'jobs_replaced',
    `node:replace_job { id = job.id, toml = spec '0x02' }`,
    `local job = step('create', function() return node:create_job { toml = spec '0x01' } end)`,
  ),
  'chainlink.transfer': row(
    /^POST \/v2\/transfers/,
    'transfers',
    `node:transfer { from = keys[1].address, to = '0x${'1'.repeat(40)}', value = 1000, chain_id = 11155111 }`,
    `local keys = step('keys', function() return node:eth_keys { chain_id = 11155111 } end)`,
  ),
};
