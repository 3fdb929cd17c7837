// Deployments with the real Hardhat 3. Each side has its own anvil.
import { symlinkSync } from 'node:fs';

import { BOX, SENDER } from '../../modules/hardhat/gateway_project.mjs';
import { writeRockethProject } from '../../modules/hardhat/rocketh_project.mjs';
import { cache } from '../../support/project.mjs';
import { sessions } from '../sessions.mjs';
import { rpc, start as startAnvil } from '../systems/eth.mjs';

export const systems = {
  hardhat: () => async (project) => {
    project.env.PATH = `${cache}/conda/node22/bin:${project.path('node_modules/.bin')}:${project.env.PATH}`;
    project.env.NODE_COMPILE_CACHE = `${cache}/hardhat3/compile-cache`;
    project.env.RPC = (await startAnvil(project)).url;
  },
};

const nonceAt = (url) => rpc(url, 'eth_getTransactionCount', SENDER, 'latest');
const DEPLOY = 'hardhat --network n deploy --skip-prompts';

function writeIgnitionProject(project, bytecode) {
  const compiler = `{ version: '0.8.26', path: '${cache}/hardhat3/node_modules/solc/soljson.js' }`;
  symlinkSync(`${cache}/hardhat3/node_modules`, project.path('node_modules'));
  project.write('package.json', '{ "name": "test", "type": "module" }');
  project.write('hardhat.config.ts', `import ignition from '@nomicfoundation/hardhat-ignition';
    export default { plugins: [ignition], networks: { n: { type: 'http', url: '${project.env.RPC}' } }, ignition: { blockPollingInterval: 50 },
      solidity: { profiles: { default: ${compiler}, production: ${compiler} } } };`);
  project.write('ignition/modules/Sale.js', `import { buildModule } from '@nomicfoundation/hardhat-ignition/modules';
    export default buildModule('Sale', (m) => ({ b: m.contract('B', { ...${BOX}, bytecode: '${bytecode}' }, [], { after: [m.contract('A', ${BOX})] }) }));`);
  return {
    command: 'hardhat --network n ignition deploy ignition/modules/Sale.js',
    call: `require('hardhat').ignition_deploy { 'ignition/modules/Sale.js', network = 'n' }`,
  };
}

export const hardhat = {
  'hardhat-deploy 2: a script throws between two deployments'(project) {
    writeRockethProject(project, `await deploy('A'); failOnce(); await deploy('B');`);
    const addressOf = (name) => JSON.parse(project.read(`deployments/n/${name}.json`) || '{}').address;
    return {
      launcher: sessions('exits 1 run recipe.lua; exits 0 resume'),
      direct: `${DEPLOY} || ${DEPLOY}`,
      recipe: `local hardhat = require 'hardhat'
        local deployed = step('deploy', function() return hardhat.deploy { network = 'n' } end)
        local saved = step('read', function() return hardhat.deployments { network = 'n' } end)
        assert(deployed.contracts.B.new and not deployed.contracts.A.new)
        assert(saved.chain_id == 31337 and saved.contracts.B.block == 2 and #saved.contracts.B.transaction_hash == 66)`,
      state: async () => [await nonceAt(project.env.RPC), addressOf('A'), addressOf('B')],
    };
  },

  'Ignition: a future is corrected after its simulation reverted'(project) {
    const { command, call } = writeIgnitionProject(project, '0x60006000fd');
    const correct = 'sed -i s/60006000fd/60016000f3/ ignition/modules/Sale.js';
    return {
      launcher: sessions(`exits 1 run recipe.lua; ${correct}
        eval "$(sed -n 's/.*first run: npx //p' session)"
        exits 0 resume`),
      direct: `${correct}; ${command}`,
      recipe: `step('deploy', function() ${call} end)`,
      state: async () => [await nonceAt(project.env.RPC), project.read('ignition/deployments/chain-31337/deployed_addresses.json')],
    };
  },

  async 'Ignition: a step changes the URL of the network'(project) {
    const { command, call } = writeIgnitionProject(project, '0x60016000f3');
    const { url } = await startAnvil(project, '--chain-id', '1337');
    const change = `sed -i 's|${project.env.RPC}|${url}|; s|blockPoll|requiredConfirmations: 1, &|' hardhat.config.ts`;
    return {
      direct: `${command}; ${change}; HARDHAT_IGNITION_CONFIRM_DEPLOYMENT=true ${command}`,
      recipe: `step('first', function() ${call} end)
        step('change', function() require('process').sh [[${change}]] end)
        step('second', function() assert(${call}.chain_id == 1337) end)`,
      state: async () => [await nonceAt(project.env.RPC), await nonceAt(url)],
    };
  },

  'hardhat node: another node has the port'(project) {
    writeIgnitionProject(project, '0x');
    const { port } = new URL(project.env.RPC);
    return {
      direct: `hardhat node --hostname 127.0.0.1 --port ${port} 2>&1 | grep -q EADDRINUSE; echo rejected >result`,
      recipe: `local has_started = pcall(step, 'node', function() require('hardhat').node { port = ${port} } end)
        step('report', function() require('fs').write('result', has_started and 'started' or 'rejected\\n') end)`,
      state: () => project.read('result'),
    };
  },
};
