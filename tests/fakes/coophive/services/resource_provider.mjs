// Offers resources, and has the jobs of its deals done by bacalhau.
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { agree } from './solver_client.mjs';
import { seconds } from './told.mjs';

const run = promisify(execFile);

/// The job that a module makes of its inputs, as bacalhau takes it.
function specOf({ module: { repo, hash }, inputs }) {
  const docker = repo.endsWith('-cowsay')
    ? { Image: 'grycap/cowsay', Entrypoint: ['/usr/games/cowsay', inputs.Message ?? 'Pass me an input called Message'] }
    : { Image: `${repo.split('/').at(-1)}:${hash}`, EnvironmentVariables: Object.values(inputs) };
  return {
    APIVersion: 'V1beta1',
    Metadata: { CreatedAt: '0001-01-01T00:00:00Z', Requester: {} },
    Spec: {
      Engine: 'Docker',
      PublisherSpec: { Type: 'Estuary' },
      Docker: docker,
      Resources: { GPU: '' },
      Network: { Type: 'None' },
      Timeout: 1800,
      Deal: { Concurrency: 1 },
    },
  };
}

/// Has bacalhau do the job. Returns the folder with what it has made, and its content's id.
async function work(options, { id: deal, deal: { job_offer: job } }) {
  const env = { BACALHAU_API_HOST: options.BACALHAU_API_HOST, HOME: process.env.HOME ?? '' };
  const program = (process.env.PATH ?? '')
    .split(':')
    .map((folder) => join(folder, 'bacalhau'))
    .find(existsSync);
  const bacalhau = async (...words) => {
    const { stdout, stderr } = await run(program ?? 'bacalhau', words, { env });
    return stdout + stderr;
  };
  const [specs, results] = ['bacalhau-job-specs', 'bacalhau-results'].map((name) => join(options.DATA_DIR, name, deal));
  for (const folder of [specs, results]) mkdirSync(folder, { recursive: true });
  const file = join(specs, 'job.json');
  writeFileSync(file, JSON.stringify(specOf(job)));
  const id = await bacalhau('create', '--id-only', '--wait', file).then(
    (text) => text.trim(),
    ({ code, stderr }) => Promise.reject(new Error(`error running command ${deal} -> exit status ${code}, ${stderr}`)),
  );
  console.log(`Got bacalhau job ID: ${id}`);
  await bacalhau('get', id, '--output-dir', results).catch(({ code }) =>
    Promise.reject(new Error(`error copying results: exit status ${code}`)),
  );
  const { State: state } = JSON.parse(await bacalhau('describe', '--json', id));
  if (!state.Executions?.length) throw new Error(`no executions found for job ${id}`);
  if (state.State !== 'Completed') throw new Error(`job ${id} did not complete successfully: ${state.State}`);
  return { folder: results, data: state.Executions[0].PublishedResults.CID };
}

async function fulfil(options, solver, deal) {
  const result = { results_id: '', error: '', instruction_count: 0 };
  try {
    const { folder, data } = await work(options, deal);
    const { stdout } = await run('tar', ['-C', folder, '-c', '.'], { encoding: 'buffer', maxBuffer: 1 << 30 });
    rmSync(folder, { recursive: true });
    Object.assign(result, { results_id: data, instruction_count: 1 });
    await solver.post(`deals/${deal.id}/files`, stdout);
  } catch ({ message }) {
    result.error = `error running job: ${message}`;
  }
  await solver.post(`deals/${deal.id}/result`, result);
  await solver.post(`deals/${deal.id}/txs/resource_provider`, { add_result: `0x${randomBytes(32).toString('hex')}` });
}

/// For ever. Offers that the solver has lost are made again, and those whose job is done.
export async function provide(options, chain, solver, log) {
  const spec = { cpu: Number(options.OFFER_CPU), gpu: Number(options.OFFER_GPU), ram: Number(options.OFFER_RAM) };
  const modules = options.OFFER_MODULES.split(',').filter(Boolean);
  const begun = new Set(); // ids of deals
  const begin = (deal) => {
    begun.add(deal.id);
    log('run job', deal.id);
    fulfil(options, solver, deal).catch(({ message }) => log('error posting result', message));
  };
  for (; ; await seconds(0.2)) {
    try {
      const active = await solver.get(`resource_offers?active=true&resource_provider=${chain.address}`);
      for (let count = active.length; count < Number(options.OFFER_COUNT); count++) {
        const offer = { id: randomBytes(16).toString('hex'), resource_provider: chain.address, spec, modules };
        await solver.post('resource_offers', offer);
        log('add resource offer', JSON.stringify(offer));
      }
      for (const deal of await solver.get('deals')) {
        if (deal.resource_provider !== chain.address) continue;
        if (deal.state === 0 && !deal.transactions.resource_provider.agree) {
          await agree(solver, chain, deal, 'resource_provider', log);
        }
        if (deal.state === 1 && !begun.has(deal.id)) begin(deal);
      }
    } catch (error) {
      // That the solver is gone is said by the websocket.
      if (!(error instanceof TypeError)) log('error', error.message);
      await seconds(1);
    }
  }
}
