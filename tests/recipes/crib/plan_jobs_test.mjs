// `plan --exit-code` as a drift check for 04_delete_ocr3_jobs, against fake Chainlink nodes.
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';

import { Project, runbook, top } from '../../support/project.mjs';

const ADD_JOB = `local p = recipe { params = { url = param.url {}, password = param.secret { env = 'PASSWORD' } } }
local node = require('chainlink').node { url = p.url, email = 'admin@chain.link', password = p.password }
step('add', function()
  node:create_job { toml = [[
type = "bootstrap"
schemaVersion = 1
name = "ocr3_bootstrap"
contractID = "0x${'1'.repeat(40)}"
relay = "evm"
[relayConfig]
chainID = "11155111"
]] }
end)`;

test('the plan is empty after a run, and shows an OCR3 job that was added since', async (t) => {
  const project = new Project(t, { PASSWORD: 'node-password' });
  project.write('node.json', JSON.stringify({ password: 'node-password' }));
  const mock = [join(dirname(runbook), 'mock-chainlink-node'), 'node.json'];
  const startNode = async () => `http://127.0.0.1:${await project.serve(mock, ({ stdout }) => /^(\d+)\n/.exec(stdout)?.[1])}`;
  const urls = [await startNode(), await startNode()];
  project.write('nodes.txt', urls.map((url) => `${url} admin@chain.link node-password\n`).join(''));
  project.write('add.lua', ADD_JOB);
  const recipe = [join(top, 'recipes/crib/04_delete_ocr3_jobs.lua'), '-p', 'namespace=crib-test', '-p', 'node_list=nodes.txt'];
  const jobCount = async () => (await (await fetch(`${urls[1]}/stand_in/state`)).json()).jobs.length;

  await project.exits(0, 'run', 'add.lua', '-p', `url=${urls[1]}`);
  await project.exits(0, 'run', ...recipe);
  assert.equal(await jobCount(), 0);
  await project.exits(0, 'plan', '--exit-code', ...recipe);

  await project.exits(0, 'run', 'add.lua', '-p', `url=${urls[1]}`);
  const output = await project.exits(4, 'plan', '--exit-code', ...recipe);
  assert.match(output, /deletes job \d+ "ocr3_bootstrap" of type bootstrap/);
  assert.match(output, /1 to change/);
  assert.doesNotMatch(output, /node-password|deleted job|warning/);
  assert.equal(await jobCount(), 1);
});
