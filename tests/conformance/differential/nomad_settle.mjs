// Does what a colleague does after a change of the job web: promotes its canaries, and waits until it serves.
// With the argument `stuck`, it only waits until the new version has failed, or its canaries are healthy.
import { waitUntil } from '../../support/wait.mjs';

const { NOMAD_ADDR, NOMAD_NAMESPACE } = process.env;
const request = (path, options) => fetch(`${NOMAD_ADDR}/v1/${path}?namespace=${NOMAD_NAMESPACE}`, options);
const read = async (path) => (await request(`job/web${path}`)).json();

await waitUntil(async () => {
  const job = await read('');
  if (job.Periodic) return true;
  const allocations = (await read('/allocations')).filter((one) => one.DesiredStatus === 'run' && one.JobVersion === job.Version);
  const deployment = (await read('/deployments')).find((one) => one.JobVersion === job.Version);
  const group = deployment?.TaskGroups.web;
  const awaitsPromotion = group?.DesiredCanaries > 0 && group.HealthyAllocs > 0 && !group.Promoted;
  if (process.argv[2] === 'stuck') return awaitsPromotion || allocations.some((one) => one.ClientStatus === 'failed');
  if (awaitsPromotion) {
    await request(`deployment/promote/${deployment.ID}`, { method: 'POST', body: JSON.stringify({ DeploymentID: deployment.ID, All: true }) });
  }
  const [{ Count, Update }] = job.TaskGroups;
  if (Update?.MaxParallel > 0) return deployment?.Status === 'successful';
  return allocations.filter((one) => one.ClientStatus === 'running').length === Count;
}, { every: 0.2 });
