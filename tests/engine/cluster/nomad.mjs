// Access to the cluster of tests/real/nomad/cluster.sh, inside which the Nomad tests run:
//   sh tests/real/nomad/cluster.sh node --test tests/engine/cluster/nomad_recovery_test.mjs
// Importing this file creates the namespace ops and its ACL policies.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { waitUntil } from '../../support/wait.mjs';
import { STATE_KEY } from '../../support/postgres.mjs';
import { printedPolicy } from './policy.mjs';

const { NOMAD_ADDR, NOMAD_CACERT, NOMAD_CLIENT_CERT, NOMAD_CLIENT_KEY, NOMAD_TOKEN, RUNBOOK_TEST_CLUSTER } = process.env;
assert.ok(RUNBOOK_TEST_CLUSTER && NOMAD_CACERT?.startsWith(RUNBOOK_TEST_CLUSTER), 'run this test with tests/real/nomad/cluster.sh');
const TLS = { ca: fs.readFileSync(NOMAD_CACERT), cert: fs.readFileSync(NOMAD_CLIENT_CERT), key: fs.readFileSync(NOMAD_CLIENT_KEY) };

/** The address at which tasks reach the test's servers. */
export const HOST = '10.99.0.1';

/** The options of a wait for the cluster. */
export const CLUSTER_WAIT = { every: 0.3 };

/** Sends a request with the management token, and returns the decoded response. */
export async function api(method, path, body) {
  const url = new URL(`/v1/${path}`, NOMAD_ADDR);
  url.searchParams.set('namespace', 'ops');
  const sent = request(url, { ...TLS, method, headers: { 'X-Nomad-Token': NOMAD_TOKEN } }).end(JSON.stringify(body));
  const [response] = await once(sent, 'response');
  const content = await text(response);
  assert.ok(response.statusCode < 300, `${method} ${path}: ${content}`);
  return content === '' ? undefined : JSON.parse(content);
}

export function putVariable(path, items) {
  return api('PUT', `var/${path}`, { Items: items });
}

/** Returns the allocations of the jobs whose ID contains `name`, oldest first. */
export async function allocations(name) {
  const found = await api('GET', `allocations?filter=${encodeURIComponent(`JobID contains "${name}"`)}`);
  return found.sort((a, b) => a.CreateIndex - b.CreateIndex);
}

/** Waits until allocation number `index` of allocations(name) has this status, and returns it. */
export async function waitForAllocation(name, index, status) {
  let found;
  const describe = () => `allocation ${index} of ${name} is not ${status}: ${JSON.stringify(found)}`;
  await waitUntil(async () => (found = await allocations(name)).at(index)?.ClientStatus === status, { ...CLUSTER_WAIT, describe });
  return found.at(index);
}

/** Stops a node's tasks at once. The node is ineligible until test `t` ends. */
export async function drain(t, { NodeID }) {
  t.after(() => api('POST', `node/${NodeID}/drain`, { DrainSpec: null, MarkEligible: true }));
  await api('POST', `node/${NodeID}/drain`, { DrainSpec: { Deadline: -1 } });
}

/** Suspends a node's agent, but not its tasks, until test `t` ends. */
export function suspendClient(t, { NodeID, NodeName }) {
  const pid = Number(fs.readFileSync(join(RUNBOOK_TEST_CLUSTER, `${NodeName}.pid`), 'utf8'));
  process.kill(pid, 'SIGSTOP');
  t.after(async () => {
    process.kill(pid, 'SIGCONT');
    const isReady = async () => (await api('GET', `node/${NodeID}`)).Status === 'ready';
    await waitUntil(isReady, { ...CLUSTER_WAIT, describe: () => `${NodeName} is not ready` });
  });
}

/** Returns a `patch` setting for the task and its group. */
export function taskPatch(task, group = {}) {
  return { TaskGroups: [{ Name: 'runbook', ...group, Tasks: [{ Name: 'runbook', ...task }] }] };
}

async function createNamespace() {
  if ((await api('GET', 'namespaces')).some(({ Name }) => Name === 'ops')) return;
  await api('POST', 'namespace/ops', { Name: 'ops' });
  const operators = printedPolicy({ nomad: { address: NOMAD_ADDR, namespace: 'ops' } }, 'operators');
  await api('POST', 'acl/policy/runbook-operators', { Name: 'runbook-operators', Rules: operators });
  const jobs = 'namespace "ops" { variables { path "runbook*" { capabilities = ["read"] } } }';
  await api('POST', 'acl/policy/runbook-jobs', { Name: 'runbook-jobs', Rules: jobs, JobACL: { Namespace: 'ops' } });
  await putVariable('runbook', { state_key: STATE_KEY });
}

await createNamespace();
const token = await api('POST', 'acl/token', { Name: 'operator', Type: 'client', Policies: ['runbook-operators'] });

/** The environment of a user who has only the printed policy for operators. */
export const OPERATOR = { NOMAD_ADDR, NOMAD_CACERT, NOMAD_CLIENT_CERT, NOMAD_CLIENT_KEY, NOMAD_TOKEN: token.SecretID };
