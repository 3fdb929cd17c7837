// coophive solver | mediator | jobcreator | resource-provider | run | saas-api
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

import { connect } from './chain.mjs';
import { logOf } from './log.mjs';
import { need, readOptions } from './options.mjs';
import { provide } from './resource_provider.mjs';
import { note, serve } from './solver.mjs';
import { findSolver, order, stayConnected } from './solver_client.mjs';
import { begin, die, hang, seconds, words } from './told.mjs';

const [command = '', ...rest] = words;
const options = readOptions(rest);

/// Once on a chain; later it is there already, and only its address may change.
async function register(chain, log) {
  const known = await chain.solverUrl(chain.address);
  if (!known) log('solver registering', chain.address);
  if (known && known !== options.SERVER_URL) log('url change', options.SERVER_URL);
  await chain.setUrl(options.SERVER_URL);
  if (known) {
    log('solver exists', chain.address);
    return;
  }
  log('submitted users.AddUserToList', (await chain.joinSolvers()) ?? '');
  log('solver registered', chain.address);
}

async function solver(told, log) {
  need(options, 'WEB3_PRIVATE_KEY', 'WEB3_CONTROLLER_ADDRESS', 'SERVER_URL');
  for (const kind of ['job_offers', 'resource_offers', 'deals', 'decisions', 'results']) note(kind);
  // Nobody reads its errors yet: it says nothing, and lives.
  await connect(options)
    .then((chain) => register(chain, log))
    .catch(hang);
  await seconds(told.listens_after ?? 0);
  serve(options);
}

/// Joins the solver, as all others do first.
async function joinSolver(...needed) {
  need(options, 'WEB3_PRIVATE_KEY', 'WEB3_CONTROLLER_ADDRESS', 'SERVICE_SOLVER', ...needed);
  const chain = await connect(options);
  return [chain, await findSolver(chain, options.SERVICE_SOLVER)];
}

async function mediator() {
  const [, its] = await joinSolver();
  await stayConnected(its);
}

/// Where a module is: cowsay:v0.0.1 is one of CoopHive's own, github.com/NAME/REPOSITORY:VERSION somebody else's.
function moduleOf(name) {
  if (!name) throw new Error('Error: module name is empty');
  const [place, hash, ...more] = name.split(':');
  if (!hash || more.length > 0) throw new Error(`Error: invalid module name format: ${name}`);
  const repo = place.includes('/') ? `https://${place}` : `https://github.com/coophive/coophive-module-${place}`;
  return { name: '', repo, hash, path: '/module.coophive' };
}

/// { NAME: VALUE } of NAME=VALUE.
const byName = (inputs) => Object.fromEntries(inputs.map((text) => /^([^=]*)=(.*)$/s.exec(text).slice(1)));

/// Unpacks a job's files, if it has any, and returns their directory.
function saveFiles(deal, files) {
  const folder = join(options.DATA_DIR, 'downloaded-files', deal.id);
  if (files) {
    mkdirSync(folder, { recursive: true });
    execFileSync('tar', ['-C', folder, '-x'], { input: files });
  }
  return folder;
}

async function jobCreator(told, log) {
  const [chain, its] = await joinSolver('SERVICE_MEDIATORS');
  await chain.askDeposit();
  const fulfil = async ({ id, payee, module, inputs }) => {
    await chain.takeDeposit(payee);
    const plain = inputs.filter((text) => text.split('=').length === 2); // it drops the others
    const { deal, files, result } = await order(its, chain, { module: moduleOf(module), inputs: byName(plain) }, log);
    saveFiles(deal, files);
    await chain.submitResults(id, deal.id, result.results_id);
  };
  chain.onJob((job) => fulfil(job).catch(({ message }) => log('error', message)));
  await stayConnected(its);
}

async function resourceProvider(told, log) {
  const [chain, its] = await joinSolver('SERVICE_MEDIATORS');
  provide(options, chain, its, log);
  await stayConnected(its);
}

/// What `run` says in each state of the deal, and the sign that takes the place of the dots when it is over.
const states = [
  ['🤝', 'Job submitted. Negotiating deal...'],
  ['💌', 'Deal agreed. Running job...'],
  ['🤔', 'Results submitted. Awaiting verification...'],
  ['✅', 'Results accepted. Downloading result...'],
];

/// Ends with 0 also when the job has failed: only its result says so.
async function run(told, log) {
  const name = 'Generic Decentralized Compute Network';
  console.log(`\n${name} https://github.com/CoopHive/coophive\n🌟  ${name} submitting job`);
  const module = moduleOf(options.positional.length === 1 ? options.positional[0] : options.MODULE_NAME);
  const [chain, its] = await joinSolver('SERVICE_MEDIATORS');
  stayConnected(its);
  const end = (state) => state >= 0 && console.log(states[state].join('  '));
  const say = (state) => {
    end(state - 1);
    console.log(`∙∙∙ ${states[state][1]}`);
  };
  const { deal, files, result } = await order(its, chain, { module, inputs: byName(options.inputs) }, log, say);
  const folder = saveFiles(deal, files);
  end(states.length - 1);
  const hints = [`open ${folder}`, `cat ${folder}/stdout`, `cat ${folder}/stderr`];
  console.log(`\n🍂 ${name} job completed, try 👇`);
  for (const hint of [...hints, `https://ipfs.io/ipfs/${result.results_id}`]) console.log(`\t${hint}`);
  console.log(`\nFor more details try: hive inspect ${deal.id}`);
  process.exit(0);
}

/// Runs in a container, from where this machine's loopback cannot be reached.
async function saasApi(told) {
  const [chain, its] = await joinSolver('SERVICE_MEDIATORS');
  if (/\/\/(localhost|127\.)/.test(await chain.solverUrl(options.SERVICE_SOLVER))) die('dial tcp: connection refused');
  const port = Number(process.env.SERVER_PORT ?? 80);
  console.log('created job runner\ncreated store\ncreated controller\nstarted controller\nstarted server');
  await seconds(told.listens_after ?? 0);
  const modules = ['cowsay:v0.0.1', 'sdxl:v0.2.9', 'mistral-7b-instruct:v0.1.0'];
  const server = createServer((request, response) => {
    if (request.url === '/api/v1/modules') response.end(JSON.stringify(modules));
    else response.writeHead(404).end();
  });
  server.on('error', ({ message }) => die(message));
  server.listen(port, '127.0.0.1', () => console.log(`CoopSaaS server listening on 0.0.0.0:${port}`));
  await stayConnected(its);
}

const commands = {
  solver,
  mediator,
  jobcreator: jobCreator,
  'resource-provider': resourceProvider,
  run,
  'saas-api': saasApi,
};
if (!commands[command]) die(`Error: unknown command "${command}" for "coophive"`);
const told = await begin(command);
await commands[command](told, logOf(command, options.LOG_LEVEL)).catch(({ message }) => die(message));
