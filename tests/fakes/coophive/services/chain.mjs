// What the services ask the contracts and tell them. Without a chain ("chain": false) a file beside the program keeps
// who solves.
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

import { addressOf, checksummed } from './address.mjs';
import { logLostChain } from './log.mjs';
import { onLoopback } from './loopback.mjs';
import { die, place, replace, told } from './told.mjs';

/// ethers, of the packages that `tests/real/setup.sh hardhat` installs.
export function loadEthers() {
  const cache = process.env.RUNBOOK_REAL_CACHE ?? join(process.env.HOME ?? '/', '.cache/runbook-real');
  const packages = told().packages ?? join(cache, 'hardhat/node_modules');
  if (!existsSync(packages)) die(`stand-in: no packages in ${packages}; "packages" in ${place}.json names them`, 97);
  return createRequire(join(packages, 'of.js'))('ethers');
}

const interfaces = {
  controller: [
    'function getUsersAddress() view returns (address)',
    'function getPaymentsAddress() view returns (address)',
    'function getJobCreatorAddress() view returns (address)',
  ],
  users: [
    'function getUser(address) view returns (tuple(address userAddress, string metadataCID, string url, uint8[] roles))',
    'function showUsersInList(uint8) view returns (address[])',
    'function addUserToList(uint8)',
    'function updateUser(string, string, uint8[])',
  ],
  payments: ['function getTokenAddress() view returns (address)'],
  token: [
    'function balanceOf(address) view returns (uint256)',
    'function transferFrom(address, address, uint256) returns (bool)',
  ],
  jobCreator: [
    'event JobAdded(uint256 id, address client, address payee, string module, string[] inputs)',
    'function setRequiredDeposit(uint256)',
    'function submitResults(uint256, string, string)',
  ],
};

/// Only a websocket brings events.
async function open(ethers, url, expectedChain) {
  if (!/^wss?:/.test(url)) throw new Error('notifications not supported');
  const provider = new ethers.WebSocketProvider(url, undefined, { cacheTimeout: -1 }); // nonces change
  const broken = new Promise((resolve, reject) => {
    provider.websocket.onerror = ({ message }) => reject(new Error(message));
  });
  const { chainId } = await Promise.race([provider.getNetwork(), broken]);
  if (String(chainId) !== expectedChain) throw new Error('invalid chain id for signer');
  provider.websocket.onclose = logLostChain;
  return provider;
}

async function onChain(options) {
  const url = onLoopback(options.WEB3_RPC_URL);
  const ethers = loadEthers();
  const provider = await open(ethers, url, options.WEB3_CHAIN_ID);
  const wallet = new ethers.Wallet(options.WEB3_PRIVATE_KEY, provider);
  const contract = (name, address) => new ethers.Contract(address, interfaces[name], wallet);
  const controller = contract('controller', options.WEB3_CONTROLLER_ADDRESS);
  const users = contract('users', options.WEB3_USERS_ADDRESS || (await controller.getUsersAddress()));
  const payments = contract('payments', options.WEB3_PAYMENTS_ADDRESS || (await controller.getPaymentsAddress()));
  const token = contract('token', options.WEB3_TOKEN_ADDRESS || (await payments.getTokenAddress()));
  const jobs = contract('jobCreator', options.WEB3_JOBCREATOR_ADDRESS || (await controller.getJobCreatorAddress()));
  let last = Promise.resolve();
  // One after the other, or two would get the same nonce.
  const sent = (send) => {
    const next = async () => (await (await send()).wait()).hash;
    last = last.then(next, next);
    return last;
  };
  const urlOf = async (address) => (await users.getUser(address)).url;
  const deposit = ethers.parseEther('2');
  return {
    address: wallet.address,
    solverUrl: async (address) =>
      (await users.showUsersInList(0)).includes(ethers.getAddress(address)) && urlOf(address),
    setUrl: async (url) => (await urlOf(wallet.address)) === url || sent(() => users.updateUser('', url, [0])),
    joinSolvers: () => sent(() => users.addUserToList(0)),
    /// Why this account cannot agree to a deal; nothing if it can.
    cannotPay: async () => {
      if ((await provider.getBalance(wallet.address)) === 0n) return 'insufficient funds for transfer';
      return (await token.balanceOf(wallet.address)) === 0n && 'CoopHivePayments: Insufficient balance';
    },
    askDeposit: () => sent(() => jobs.setRequiredDeposit(deposit)),
    takeDeposit: (payee) => sent(() => token.transferFrom(payee, wallet.address, deposit)),
    submitResults: (id, deal, data) => sent(() => jobs.submitResults(id, deal, data)),
    onJob: (take) =>
      jobs.on('JobAdded', (id, client, payee, module, inputs) => take({ id, payee, module, inputs: [...inputs] })),
  };
}

function inFile(options) {
  const file = join(dirname(place), 'solvers.json');
  const read = () => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {});
  const address = addressOf(options.WEB3_PRIVATE_KEY);
  let url = '';
  const list = () => replace(file, { ...read(), [address]: url });
  return {
    address,
    solverUrl: async (solver) => read()[checksummed(solver)],
    setUrl: async (its) => {
      url = its;
      if (read()[address]) list();
    },
    joinSolvers: async () => list(),
    cannotPay: async () => false,
    askDeposit: async () => {},
    onJob: () => {},
  };
}

export async function connect(options) {
  return told().chain === false ? inFile(options) : onChain(options);
}
