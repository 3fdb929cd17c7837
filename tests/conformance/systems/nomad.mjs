// A real Nomad agent. Each case has a job of its own, whose versions count the changes.
import { trapRequest } from '../../support/traps.mjs';
import { waitUntil } from '../../support/wait.mjs';

export const isReal = true;
export const seconds = 2;
export const concurrency = 3;

export async function start(project) {
  await project.serveReal('nomad_agent.sh');
  return { url: project.read('address').trim() };
}

function job(id, seconds, canaries = 0) {
  const task = { Name: 't', Driver: 'raw_exec', Config: { command: '/bin/sleep', args: [`${seconds}`] }, Resources: { CPU: 10, MemoryMB: 16 } };
  const update = { Canary: canaries, MaxParallel: 1, MinHealthyTime: 1e8, HealthCheck: 'task_states' };
  return { ID: id, Name: id, Type: 'service', TaskGroups: [{ Name: 'g', Update: update, Tasks: [task] }] };
}

/** Registers the case's job, changes it once, and waits for each deployment. `call` has the variables `cluster` and `id`. */
function row(request, call, { canaries = 0, countsRequests = false } = {}) {
  return async (project, { url }) => {
    const api = async (path, method, body) => (await fetch(`${url}/v1/${path}`, { method, body })).json();
    for (const version of [0, 1]) {
      await api('jobs', 'POST', JSON.stringify({ Job: job(project.id, 900 + version, version * canaries) }));
      await waitUntil(async () => {
        const deployment = await api(`job/${project.id}/deployment`);
        const isHealthy = deployment?.JobVersion === version && deployment.TaskGroups.g.HealthyAllocs === 1;
        return isHealthy && (version * canaries > 0 || deployment.Status === 'successful');
      });
    }
    project.defer(() => api(`job/${project.id}?purge=true`, 'DELETE'));
    project.write('job.json', JSON.stringify({ Job: job(project.id, 902) }));
    let requests = 0;
    const counted = { test: (text) => request.test(text) && (requests += 1) };
    const address = await trapRequest(project, url, counted);
    return {
      setup: `local id, cluster = '${project.id}', nomad.cluster { address = '${address}' }`,
      call,
      count: async () => (countsRequests ? requests : (await api(`job/${project.id}`)).Version - 1),
    };
  };
}

export const rows = {
  'nomad.run_job': row(/^(POST|PUT) \/v1\/(jobs|job\/[^/ ]+)[? ]/, `cluster:run_job 'job.json'`),
  'nomad.revert': row(/^(POST|PUT) \S+\/revert/, `cluster:revert { id, version = 0 }`),
  'nomad.stop_job': row(/^DELETE /, `cluster:stop_job(id)`),
  'nomad.promote': row(/^(POST|PUT) \S+\/promote/, `cluster:promote(id)`, { canaries: 1, countsRequests: true }),
  'nomad.run': row(
    /^POST \S+\/revert/,
    `cluster:run { 'POST', '/v1/job/' .. id .. '/revert', json = { JobID = id, JobVersion = 0 }, request_timeout = limit }`,
  ),
};
