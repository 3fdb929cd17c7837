// The cluster checks of `runbook doctor` that need neither a cluster nor a database.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Project } from '../../support/project.mjs';
import { offlineConfiguration, printedPolicy } from './policy.mjs';

const kubernetes = { context: 'prod', namespace: 'ops' };

function projectWith(t, entry) {
  const project = new Project(t, { PATH: '/nonexistent' });
  project.write('runbook.yaml', offlineConfiguration(entry));
  project.write('empty.pem', 'nothing');
  return project;
}

test('doctor validates the entries of clusters', async (t) => {
  for (const [entry, state, text] of [
    [{ kubernetes }, 'ok', /^prod: Kubernetes context prod, namespace ops/],
    [{ kubernetes, resources: { memory: 512 } }, 'wrong', /clusters.prod.resources.memory must be/],
    [{ kubernetes, secrets: {} }, 'wrong', /has no RUNBOOK_STATE_KEY/],
    [{ kubernetes, state: 'postgres:///ops?sslrootcert=empty.pem' }, 'wrong', /empty.pem/],
    [{ kubernetes, patch: { spec: { template: { spec: { containers: [{ name: 'proxy' }] } } } } }, 'note', /proxy.*initContainers/],
    [{ nomad: { namespace: 'ops' } }, 'note', /nomad.address must be set/],
    [{ nomad: { address: 'nomad' } }, 'wrong', /nomad.address must be set/],
  ]) {
    const { stdout, output } = await projectWith(t, entry).runbook('doctor', '-o', 'json');
    const finding = JSON.parse(stdout).checks.find(({ check }) => check === 'cluster');
    assert.equal(finding.state, state, output);
    assert.match(finding.text, text);
  }
});

test("Nomad's policy for jobs names each variable under secrets once", () => {
  const secrets = { RUNBOOK_STATE_KEY: 'runbook/key', A: 'runbook/a', B: 'team/github/token' };
  const policy = printedPolicy({ nomad: { address: 'http://127.0.0.1:1', namespace: 'night' }, secrets }, 'jobs');
  assert.deepEqual(policy.match(/\w+ "\S+"(?= \{)/g), ['namespace "night"', 'path "runbook"', 'path "team/github"']);
});

test('doctor rejects options that do not apply', async (t) => {
  const project = projectWith(t, { kubernetes });
  for (const [options, message] of [
    ['--print', /needs --on/],
    ['--on prod --for jobs', /needs --print/],
    ['r.lua --on prod', /takes no recipe/],
    ['--on prd', /cluster "prd" not found/],
    ['--on prod --state .runbook', /needs a PostgreSQL store/],
    ['--on prod --print --for jobs', /service_account is not set/],
    ['--in-job {}', /is for cluster jobs/],
  ]) {
    const { code, stdout, output } = await project.runbook('doctor', ...options.split(' '));
    assert.deepEqual([code, stdout], [2, ''], output);
    assert.match(output, message);
  }
});

test("a job's report names the cluster setting that repairs its database connection", async (t) => {
  for (const [env, hint] of [
    [{ RUNBOOK_STATE_PASSWORD_COMMAND: 'exit 1' }, /correct RUNBOOK_STATE_PASSWORD_COMMAND in clusters.prod.env/],
    [{}, /set clusters.prod.state to the URL/],
  ]) {
    const project = projectWith(t, { kubernetes });
    Object.assign(project.env, env, {
      RUNBOOK_STATE: `postgres:///ops?host=${project.root}`, RUNBOOK_WORKSPACE: project.root, RUNBOOK_CHECK_REPORT: project.path('report'),
      RUNBOOK_LEASE_OUTAGE: '1s', // limits the wait for the database
    });
    assert.match(await project.exits(0, 'doctor', '--in-job', '{"cluster":"prod"}'), hint);
  }
});
