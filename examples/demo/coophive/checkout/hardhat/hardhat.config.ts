import 'hardhat-deploy';
import '@nomicfoundation/hardhat-ethers';
import './npm_compiler';
import { existsSync, readFileSync } from 'fs';
import { HardhatUserConfig } from 'hardhat/config';
import { version } from 'solc/package.json';
import { accounts } from './accounts';

const file = process.env.DOTENV_CONFIG_PATH ?? '../.env';
if (existsSync(file)) {
  for (const [, name, value] of readFileSync(file, 'utf8').matchAll(/^(?:export )?(\w+)=(.*)$/gm)) {
    process.env[name] ??= value;
  }
}

const config: HardhatUserConfig = {
  solidity: { version, settings: { evmVersion: 'shanghai' } },
  defaultNetwork: process.env.NETWORK || 'geth',
  namedAccounts: Object.fromEntries(accounts.map(({ name, address }) => [name, address])),
  networks: {
    hardhat: {},
    geth: {
      url: process.env.GETH_URL ?? 'http://localhost:8545',
      chainId: 1337,
      accounts: accounts.map(({ privateKey }) => privateKey),
    },
  },
};

export default config;
