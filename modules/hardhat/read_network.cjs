// Prints the selected network of a Hardhat 2 or 3 project as JSON; see read_network() in network.h.
const fs = require('fs');
const { createRequire } = require('module');
const path = require('path');
const { pathToFileURL } = require('url');

const [version, wanted, sender] = process.argv.slice(1);

async function load() {
  if (version === '2') {
    const { config, network } = require('hardhat');
    return { config, url: network.config.url, provider: network.provider, scripts: network.deploy, deployments: config.paths.deployments };
  }
  createRequire(require.resolve('hardhat'))('tsx/esm/api').register(); // as Hardhat's CLI does
  const { config, globalOptions, network, tasks, userConfig } = (await import('hardhat')).default;
  if (config.networks[globalOptions.network ?? 'default']?.type === 'edr-simulated') {
    const hasRemote = Object.values(userConfig.networks ?? {}).some(({ type }) => type === 'http');
    return { config, isUndetermined: hasRemote && !globalOptions.network };
  }
  const { networkConfig, provider } = await (network.create ?? network.connect).call(network);
  const directories = wanted === 'deploy' || wanted === 'tags' ? await readRocketh(tasks) : {};
  return { config, url: await networkConfig.url.get(), provider, ...directories };
}

/** hardhat-deploy 2 takes its directories from the configuration of rocketh. */
async function readRocketh(tasks) {
  if (!tasks.rootTasks.get('deploy')?.options.has('skipPrompts')) {
    console.error('the deploy task is missing, or belongs to another plugin');
    process.exit(1);
  }
  const { deployments, scripts } = await (await import('@rocketh/node')).readAndResolveConfig();
  return { deployments: path.resolve(deployments), scripts };
}

function scriptsIn(file) {
  if (!fs.existsSync(file)) return [];
  if (!fs.statSync(file).isDirectory()) return [path.resolve(file)];
  const ignored = version === '2' ? /^\./ : /^[._]/;
  return fs.readdirSync(file).filter((name) => !ignored.test(name)).flatMap((name) => scriptsIn(path.join(file, name)));
}

async function loadFile(file) {
  const loaded = version === '2' ? require(file) : await import(pathToFileURL(file));
  return loaded.default ?? loaded;
}

async function tagsOf(file) {
  return (await loadFile(file)).tags ?? [];
}

async function readTags(config, scripts) {
  const external = (config.external?.contracts ?? []).flatMap((one) => one.deploy ?? []);
  try {
    const files = [...scripts, ...external].flatMap(scriptsIn);
    return (await Promise.all(files.map(tagsOf))).flat();
  } catch {
    return undefined; // a script may import what only compiling generates; the deploy reports other errors
  }
}

/** Returns a list to which each later call of getParameter adds its result, even if no future uses it. */
async function observeParameters(builderFile) {
  const requested = [];
  const { buildModule } = version === '2' ? require(builderFile) : await import(pathToFileURL(builderFile));
  buildModule('Runbook', (builder) => {
    const prototype = Object.getPrototypeOf(builder);
    const { getParameter } = prototype;
    prototype.getParameter = function (...args) {
      requested.push(getParameter.apply(this, args));
      return requested.at(-1);
    };
    return {};
  });
  return requested;
}

/** The futures are searched too, because the configuration may already have loaded a module. */
function parametersByModule(root, requested) {
  const read = {};
  const values = new Set([root, ...requested]);
  for (const value of values) {
    if (value.submodules instanceof Set) read[value.id] ??= [];
    if (value.type === 'MODULE_PARAMETER') (read[value.moduleId] ??= []).push(value.name);
    for (const part of value instanceof Set ? value : Object.values(value)) {
      if (part && typeof part === 'object') values.add(part);
    }
  }
  return read;
}

/** Returns the names that an Ignition module and its submodules read, and those that its parameter file sets. */
async function readParameters(directory) {
  try {
    const builderFile = require.resolve('@nomicfoundation/hardhat-ignition/modules');
    const requested = await observeParameters(builderFile);
    const root = await loadFile(path.resolve(process.env.RUNBOOK_IGNITION_MODULE));
    if (!(root.submodules instanceof Set)) return undefined;
    const name = process.env.RUNBOOK_IGNITION_PARAMETERS ?? path.join(directory, `${root.id}.config.json`);
    const content = fs.existsSync(name) ? createRequire(builderFile)('json5').parse(fs.readFileSync(name, 'utf8')) : {};
    const file = Object.fromEntries(Object.entries(content).map(([id, values]) => [id, Object.keys(values ?? {})]));
    return { read: parametersByModule(root, requested), file };
  } catch {
    return undefined; // a module may import what only compiling generates; the deploy reports other errors
  }
}

async function readNonces(provider) {
  const nonces = {};
  for (const account of await provider.request({ method: 'eth_accounts' })) {
    const count = async (block) => Number(BigInt(await provider.request({ method: 'eth_getTransactionCount', params: [account, block] })));
    nonces[account] = { mined: await count('latest'), sent: await count('pending') };
  }
  return nonces;
}

async function read() {
  const { config, url, provider, scripts, deployments, isUndetermined } = await load();
  if (url === undefined) return { accounts: [], undetermined: isUndetermined };
  if (wanted === 'nonces') {
    return readNonces(provider).then((nonces) => ({ nonces }), (error) => ({ problem: String(error.message) }));
  }
  const { artifacts, ignition, cache } = config.paths;
  const tags = wanted === 'tags' ? await readTags(config, scripts) : undefined;
  const parameters = wanted === 'ignition' ? await readParameters(ignition) : undefined;
  const accounts = sender ? [] : await provider.request({ method: 'eth_accounts' });
  return { url, accounts, deployments, artifacts, ignition, cache, tags, parameters };
}

read().then((network) => process.stdout.write(`\n@network ${JSON.stringify(network)}\n`, () => process.exit()));
