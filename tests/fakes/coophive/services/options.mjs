// The options of CoopHive's services: --web3-rpc-url is WEB3_RPC_URL in the environment, and so on.
import { die } from './told.mjs';

const defaults = {
  WEB3_RPC_URL: 'ws://halcyon.co-ophive.network:8546',
  WEB3_PRIVATE_KEY: '',
  WEB3_CHAIN_ID: '1337',
  WEB3_CONTROLLER_ADDRESS: '0x88B4F47bE05B2531c3F5d0aA41eFb96394a279CF',
  WEB3_PAYMENTS_ADDRESS: '',
  WEB3_STORAGE_ADDRESS: '',
  WEB3_USERS_ADDRESS: '',
  WEB3_TOKEN_ADDRESS: '',
  WEB3_MEDIATION_ADDRESS: '',
  WEB3_JOBCREATOR_ADDRESS: '',
  SERVICE_SOLVER: '0xa583b4b8a68117b4cf5226bddab8a3ab21b1041b',
  SERVICE_MEDIATORS: '0x75a6d43f48808fdda39380a8a92ad9c046fa1326',
  SERVER_URL: '',
  SERVER_HOST: '0.0.0.0',
  SERVER_PORT: '8080',
  PRICING_INSTRUCTION_PRICE: '1',
  PRICING_PAYMENT_COLLATERAL: '2',
  PRICING_RESULTS_COLLATERAL_MULTIPLE: '2',
  PRICING_MEDIATION_FEE: '1',
  PRICING_MODE: '',
  MEDIATION_CHANCE: '0',
  BACALHAU_API_HOST: 'localhost',
  MODULE_NAME: '',
  MODULE_REPO: '',
  MODULE_HASH: '',
  MODULE_PATH: '',
  OFFER_CPU: '1000',
  OFFER_GPU: '0',
  OFFER_RAM: '1024',
  OFFER_COUNT: '1',
  OFFER_MODULES: '',
  LOG_LEVEL: 'info',
  DATA_DIR: '/tmp/coophive/data',
};

/// The inputs in one -i. With a second = it is a line of CSV; else quotes around it do not count.
function inputsIn(text) {
  const signs = text.split('=').length - 1;
  if (signs === 0) die(`Error: invalid argument "${text}" for "-i, --input" flag: it must be formatted as key=value`);
  if (signs === 1) return [text.replace(/^"+|"+$/g, '')];
  const fields = [...text.matchAll(/(?:^|,)(?:"((?:[^"]|"")*)"|([^",]*))/g)];
  return fields.map(([, quoted, plain]) => quoted?.replaceAll('""', '"') ?? plain);
}

/// All options by the names of their variables, `positional`, and `inputs` (-i NAME=VALUE).
export function readOptions(words) {
  const options = { positional: [], inputs: [] };
  for (const [name, value] of Object.entries(defaults)) options[name] = process.env[name] || value;
  const rest = [...words];
  while (rest.length > 0) {
    const word = rest.shift();
    if (!word.startsWith('-')) {
      options.positional.push(word);
      continue;
    }
    const [, flag, , given] = /^([^=]*)(=(.*))?$/s.exec(word);
    const value = given ?? rest.shift() ?? die(`Error: flag needs an argument: ${flag}`);
    const name = flag.replace(/^--/, '').replaceAll('-', '_').toUpperCase();
    if (flag === '-i') options.inputs.push(...inputsIn(value));
    else if (flag.startsWith('--') && name in defaults) options[name] = value;
    else die(`Error: unknown flag: ${flag}`);
  }
  return options;
}

const missing = {
  WEB3_PRIVATE_KEY: 'WEB3_PRIVATE_KEY is required',
  WEB3_CONTROLLER_ADDRESS: 'WEB3_CONTROLLER_ADDRESS is required',
  SERVER_URL: 'SERVER_URL is required',
  SERVICE_SOLVER: 'No solver service specified - please use SERVICE_SOLVER or --service-solver',
  SERVICE_MEDIATORS: 'No mediators services specified - please use SERVICE_MEDIATORS or --service-mediators',
};

export function need(options, ...names) {
  for (const name of names) if (!options[name]) die(missing[name]);
}
