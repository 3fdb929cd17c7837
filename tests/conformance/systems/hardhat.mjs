// The real Hardhat, with the project of tests/modules/hardhat, against anvil.
import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

import { cache, top } from '../../support/project.mjs';
import { effect, trapRequest } from '../../support/traps.mjs';
import { fundAccount } from './eth.mjs';

export { start } from './eth.mjs';
export const isReal = true;
export const seconds = 10;
export const concurrency = 2;

/** Copies the project. `script` is JavaScript that has the side effect and is held. */
function hardhatProject(project) {
  cpSync(join(top, 'tests/modules/hardhat/project'), project.root, { recursive: true });
  symlinkSync(join(cache, 'hardhat/node_modules'), project.path('node_modules'));
  const script = `require('child_process').execSync(${JSON.stringify(effect(project.root))});`;
  return { script, config: project.read('hardhat.config.js'), count: () => project.lines('ledger').length };
}

export const rows = {
  'hardhat.run': (project) => {
    const { script, count } = hardhatProject(project);
    project.write('scripts/act.js', script);
    return { call: `hardhat.run { 'scripts/act.js', compile = false, timeout = limit }`, count };
  },
  'hardhat.task': (project) => {
    const { script, config, count } = hardhatProject(project);
    project.write('hardhat.config.js', `${config}\ntask('act', 'acts', async () => { ${script} });\n`);
    return { call: `hardhat.task('act', { timeout = limit })`, count };
  },
  'hardhat.node': (project) => {
    const { script, config, count } = hardhatProject(project);
    project.write('hardhat.config.js', `${config}\nif (process.argv.slice(2).includes('node')) ${script}\n`);
    return {
      setup: `finally(function() require('service').stop 'hardhat-node' end)`,
      call: `hardhat.node { args = { '--no-deploy' } }`,
      count,
    };
  },
  'hardhat.ignition_deploy': async (project, { url }) => {
    const { config } = hardhatProject(project);
    project.write('hardhat.config.js', config.replace('hardhat-deploy', '@nomicfoundation/hardhat-ignition'));
    project.write('ignition/modules/Plain.js', `const { buildModule } = require('@nomicfoundation/hardhat-ignition/modules');
      module.exports = buildModule('Plain', (m) => ({ plain: m.contract('Plain', [1]) }));`);
    const count = await fundAccount(project, url);
    const trapped = await trapRequest(project, url, /eth_sendRawTransaction/);
    await project.sh('node_modules/.bin/hardhat compile');
    return {
      setup: `local url, key = '${trapped}', secret('key', { env = 'KEY' })`,
      call: `hardhat.ignition_deploy { 'ignition/modules/Plain.js', network = 'local', env = { RPC_URL = url, DEPLOYER_KEY = key } }`,
      count,
    };
  },
  'hardhat.deploy': async (project, { url }) => {
    hardhatProject(project);
    const count = await fundAccount(project, url);
    const trapped = await trapRequest(project, url, /eth_sendRawTransaction/);
    await project.sh('node_modules/.bin/hardhat compile');
    return {
      setup: `local url, key = '${trapped}', secret('key', { env = 'KEY' })`,
      call: `hardhat.deploy { network = 'local', tags = { 'plain' }, url = url, env = { RPC_URL = url, DEPLOYER_KEY = key } }`,
      count,
    };
  },
};
