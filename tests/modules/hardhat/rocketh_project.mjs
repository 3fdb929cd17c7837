// The sources of a project with Hardhat 3 and hardhat-deploy 2. The environment variable RPC selects its node.
import { rmSync, symlinkSync } from 'node:fs';

import { cache } from '../../support/project.mjs';
import { BOX, PAYEE, SENDER } from './gateway_project.mjs';

/** `body` is the deploy script. It can call `deploy(name)`, `pay()` and `failOnce()`. */
export function writeRockethProject(project, body, directory = 'deployments') {
  rmSync(project.path('node_modules'), { force: true });
  symlinkSync(`${cache}/hardhat_deploy2/node_modules`, project.path('node_modules'));
  project.write('package.json', '{ "name": "test", "type": "module" }');
  project.write('hardhat.config.ts', `import deploy from 'hardhat-deploy';
    const accounts = { mnemonic: '${'test '.repeat(11)}junk', count: 1 };
    export default { plugins: [deploy], networks: { n: { type: 'http', url: process.env.RPC, accounts } } };`);
  project.write('rocketh/config.ts', `export const config = { deployments: '${directory}', defaultPollingInterval: 0.05, accounts: { deployer: 0 } };`);
  project.write('deploy/1.js', `import { existsSync, writeFileSync } from 'node:fs';
    import * as extension from '@rocketh/deploy';
    import { setupDeployScripts } from 'rocketh';
    function failOnce() {
      if (existsSync('failed')) return;
      writeFileSync('failed', '');
      throw new Error('a typo');
    }
    export default setupDeployScripts({ deploy: extension.deploy }).deployScript(async (env) => {
      const deploy = (name) => env.deploy(name, { account: 'deployer', artifact: ${BOX}, args: [] });
      const pay = () => env.network.provider.request({ method: 'eth_sendTransaction', params: [{ from: '${SENDER}', to: '${PAYEE}', value: '0x1' }] });
      ${body}
    }, { tags: ['sale'] });`);
}
