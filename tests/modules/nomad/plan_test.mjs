// Dry runs against a real Nomad agent. Run in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

const JOB = `variable "image" { type = string }
job "web" {
  group "web" {
    update {
      min_healthy_time = "100ms"
      health_check     = "task_states"
    }
    task "web" {
      driver = "raw_exec"
      env { IMAGE = var.image }
      config {
        command = "/bin/sleep"
        args    = ["900"]
      }
      resources {
        cpu    = 10
        memory = 16
      }
    }
  }
}
`;

test('nomad in a dry run', async (t) => {
  const project = new Project(t);
  await project.serveReal('nomad_agent.sh');
  const address = project.read('address').trim();
  project.env.NOMAD_ADDR = address;
  project.write('web.nomad.hcl', JOB);
  await project.sh(`cp '${join(top, 'examples/23_nomad.lua')}' deploy.lua`);
  const api = async (path, method) => (await fetch(`${address}/v1/${path}`, { method })).json();
  project.defer(() => api('job/web?purge=true', 'DELETE'));
  const jobs = async () => (await api('jobs')).map((job) => [job.ID, job.JobModifyIndex, job.Stop]);

  async function plan(code, ...args) {
    const before = await jobs();
    const result = await project.runbook('plan', '--exit-code', ...args);
    assert.equal(result.code, code, result.output);
    assert.deepEqual(await jobs(), before);
    return result.output;
  }
  function planCall(code, call) {
    project.write('call.lua', `local cluster = require('nomad').cluster { address = '${address}' }
      step('call', function() ${call} end)`);
    return plan(code, 'call.lua');
  }
  const example = (image) => ['deploy.lua', '-p', `image=${image}`];

  await t.test('example 23 creates the job, and then has nothing to do', async () => {
    assert.match(await plan(4, ...example('web:1')), /nomad job run web\.nomad\.hcl[^]*creates job web/);
    const run = await project.runbook('run', ...example('web:1'));
    assert.equal(run.code, 0, run.output);
    await plan(0, ...example('web:1'));
  });

  await t.test('a changed variable is shown', async () => {
    assert.match(await plan(4, ...example('web:2')), /Env\[IMAGE\]: web:1 -> web:2/);
  });

  await t.test('a value that a secret replaces is hidden', async () => {
    project.env.VALUE = 'a new secret value';
    const output = await planCall(4, `cluster:run_job { 'web.nomad.hcl', variables = { image = secret('v', { env = 'VALUE' }) } }`);
    assert.match(output, /Env\[IMAGE\]/);
    assert.doesNotMatch(output, /web:1|new secret value/);
  });

  await t.test('stop_job is a change only for a job that runs', async () => {
    assert.match(await planCall(4, `assert(cluster:stop_job('web').stopped)`), /stops version 0 of job web/);
    await planCall(0, `assert(not cluster:stop_job('absent').stopped)`);
  });

  await t.test('run sends only requests that change nothing', async () => {
    await planCall(0, `cluster:run { 'GET', '/v1/nodes' }`);
    assert.match(await planCall(5, `cluster:run { 'GET', '/v1/client/gc' }`), /deletes allocation directories/);
    assert.match(await planCall(4, `cluster:run { 'DELETE', '/v1/job/web' }`), /-X DELETE \/v1\/job\/web/);
  });

  await t.test('a stopped allocation of a system job is replaced, and its diff hides credentials', async () => {
    const write = (token) => {
      const Config = { command: '/bin/sh', args: ['-c', 'exec sleep 900', '--api-token', token, `--db-password=${token}`] };
      const Tasks = [{ Name: 'agent', Driver: 'raw_exec', Config, Resources: { CPU: 10, MemoryMB: 16 } }];
      const TaskGroups = ['a', 'b'].map((Name) => ({ Name, Update: { MinHealthyTime: 1e8 }, Tasks }));
      project.write('agents.json', JSON.stringify({ Job: { ID: 'agents', Type: 'system', TaskGroups } }));
    };
    const running = async () => (await api('job/agents/allocations')).filter((one) => one.ClientStatus === 'running');
    const call = `assert(cluster:run_job('agents.json').changed)`;
    async function deploy(note) {
      assert.match(await planCall(4, call), note);
      const run = await project.runbook('run', 'call.lua');
      assert.equal(run.code, 0, run.output);
      assert.equal((await running()).length, 2);
    }
    project.defer(() => api('job/agents?purge=true', 'DELETE'));
    write('hunter1');
    await deploy(/creates job agents/);
    await api(`allocation/${(await running())[0].ID}/stop`, 'POST');
    await waitUntil(async () => (await running()).length === 1);
    await deploy(/replaces the stopped allocations/);
    await planCall(0, `cluster:run_job 'agents.json'`);
    write('hunter2');
    const output = await planCall(4, call);
    assert.match(output, /--db-password=\(redacted\)/);
    assert.doesNotMatch(output, /hunter/);
  });

  await t.test('example 23 shows a job that was stopped by hand', async () => {
    await api('job/web', 'DELETE');
    assert.match(await plan(4, ...example('web:1')), /starts job web, which is stopped/);
    await planCall(0, `cluster:stop_job 'web'`);
    assert.match(await planCall(4, `cluster:stop_job { 'web', purge = true }`), /removes job web/);
  });
});
