// Retries, namespaces and reverts on a real Nomad agent. Run in a network namespace that has only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { RecipeProject } from '../../support/recipe_project.mjs';

// The last allocation fails until the file `fixed` exists, and only after the others have done their work.
const PARTLY_FAILING = `if [ $NOMAD_ALLOC_INDEX = 2 ] && ! test -e fixed; then
  until grep -q 0 ledger && grep -q 1 ledger; do sleep 0.2; done; exit 1
fi; echo $NOMAD_ALLOC_INDEX >>ledger`;

function writeJob(project, script, { count = 1, memory = 16, ...fields } = {}) {
  const Config = { command: '/bin/sh', args: ['-c', `cd ${project.root}; ${script}`] };
  const group = {
    Name: 'work', Count: count, RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false },
    Tasks: [{ Name: 'work', Driver: 'raw_exec', Config, Resources: { CPU: 10, MemoryMB: memory } }],
  };
  if (fields.Type === 'sysbatch') delete group.ReschedulePolicy;
  if (fields.Type === 'service') group.Update = { MinHealthyTime: 1e8, HealthCheck: 'task_states' };
  project.write('job.json', JSON.stringify({ Job: { ID: project.id, Type: 'batch', TaskGroups: [group], ...fields } }));
}

test('nomad jobs', async (t) => {
  const agent = new RecipeProject(t);
  await agent.serveReal('nomad_agent.sh');
  const address = agent.read('address').trim();
  const scenario = (name, body) => t.test(name, (own) => body(new RecipeProject(own, { NOMAD_ADDR: address })));
  function writeRecipe(project, calls, policy = 'nil') {
    const steps = calls.map((call, index) => `step('step ${index}', function() ${call} end)`);
    project.write('r.lua', `recipe { on_replay = ${policy} }\nlocal n = require('nomad').cluster { address = '${address}' }\n${steps.join('\n')}`);
  }
  const RUN = `n:run_job 'job.json'`;
  const REPEATED = /allocations again: \S+\[0\] \(\w+\), \S+\[1\]/;

  for (const [policy, answer] of [['nil', '--repeat'], [`'ask'`, 'cancel'], [`'reuse'`], [`'repeat'`]]) {
    await scenario(`a retry names the allocations that it repeats: on_replay = ${policy} ${answer ?? ''}`, async (project) => {
      writeJob(project, PARTLY_FAILING, { count: 3 });
      writeRecipe(project, [RUN], policy);
      assert.match(await project.run(1), REPEATED);
      project.write('fixed', '');
      assert.match(await project.exits(0, 'runbook resume --dry-run'), REPEATED);
      assert.match(await project.exits(answer ? 11 : 0, 'runbook resume'), REPEATED);
      if (answer) await project.follow(0, answer);
      const ledger = project.lines('ledger').sort().join('');
      // Nomad keeps an allocation that it still considers running.
      assert.match(ledger, answer === 'cancel' ? /^01$/ : /^00?11?2$/);
    });
  }

  await scenario('a batch job with count 0 completes, also if it is unchanged', async (project) => {
    writeRecipe(project, [`assert(${RUN}.status == 'complete')`, RUN]);
    writeJob(project, 'true', { count: 0 });
    assert.doesNotMatch(await project.run(0), /warning/);
  });

  for (const Type of ['batch', 'sysbatch']) {
    await scenario(`the option rerun decides about a completed ${Type} job`, async (project) => {
      writeJob(project, 'echo >>ledger', { Type });
      writeRecipe(project, [RUN]);
      await project.run(0);
      assert.match(await project.exits(1, 'runbook plan r.lua'), /has already completed/);
      assert.match(await project.run(1), /RB0308.*has already completed.*rerun = false/);
      writeRecipe(project, [`assert(not n:run_job { 'job.json', rerun = false }.changed)`]);
      assert.doesNotMatch(await project.follow(0), /warning: (?!.*has changed)/);
      assert.equal(project.read('ledger'), '\n');
      writeRecipe(project, [`assert(n:run_job { 'job.json', rerun = true }.changed)`]);
      if (Type === 'sysbatch') {
        assert.match(await project.run(1), /meta \{ run = uuidv4\(\) \}/);
        writeJob(project, 'echo >>ledger', { Type, Meta: { run: 'second' } });
        await project.follow(0);
      } else {
        assert.match(await project.exits(0, 'runbook plan r.lua'), /runs job \S+ again/);
        assert.doesNotMatch(await project.run(0), /warning/);
      }
      assert.equal(project.read('ledger'), '\n\n');
    });
  }

  for (const rerun of ['nil', 'true']) {
    const untilComplete = (project) => `touch go; until nomad job status -short ${project.id} | grep -q '= dead'; do sleep 0.2; done`;
    const GATED = 'until test -e go; do sleep 0.2; done; echo >>ledger';

    await scenario(`a resume accepts its own completed job: rerun = ${rerun}`, async (project) => {
      writeJob(project, GATED);
      writeRecipe(project, [`n:run_job { 'job.json', timeout = '1s', rerun = ${rerun} }`]);
      assert.match(await project.run(1), /RB3610/);
      await project.sh(untilComplete(project));
      await project.exits(0, 'runbook resume --dry-run');
      assert.doesNotMatch(await project.exits(0, 'runbook resume'), /warning/);
      assert.equal(project.read('ledger'), '\n');
    });

    await scenario(`a later step waits for the job that the run has started: rerun = ${rerun}`, async (project) => {
      writeJob(project, GATED);
      const calls = [false, true].map((wait) => `n:run_job { 'job.json', wait = ${wait}, rerun = ${rerun} }`);
      writeRecipe(project, [calls[0], `require('process').sh [[${untilComplete(project)}]]`, calls[1]]);
      assert.doesNotMatch(await project.run(0), /warning/);
      assert.equal(project.read('ledger'), '\n');
    });
  }

  await scenario('a system job that fits no node is rejected, and its running version stays', async (project) => {
    function writeSystemJob(Type, ...kernels) {
      const Tasks = [{ Name: 'agent', Driver: 'raw_exec', Config: { command: '/bin/sleep', args: ['900'] }, Resources: { CPU: 10, MemoryMB: 16 } }];
      const TaskGroups = kernels.map((RTarget, index) => ({ Name: `g${index}`, Tasks, Constraints: [{ LTarget: '${attr.kernel.name}', Operand: '=', RTarget }] }));
      project.write('job.json', JSON.stringify({ Job: { ID: project.id, Type, TaskGroups } }));
    }
    async function rejects(call, message) {
      writeRecipe(project, [call]);
      assert.match(await project.run(1), message);
      await project.exits(0, 'runbook cancel @last');
    }
    const UNPLACED = /cannot be placed: group g0 .*filtered by .*linx/;
    for (const Type of ['sysbatch', 'system']) {
      writeSystemJob(Type, 'linx');
      await rejects(RUN, UNPLACED);
    }
    await rejects(`n:run_job { 'job.json', wait_for_nodes = '1s' }`, /is registered, but not ready .*group g0 .*filtered by .*linx/);

    // A group for other nodes is normal.
    writeSystemJob('system', 'linux', 'windows');
    writeRecipe(project, [`n:run_job { 'job.json', wait = false }`]);
    await project.run(0);
    const allocations = `nomad job allocs -t '{{range .}}{{.DesiredStatus}}{{end}}' ${project.id}`;
    await project.sh(`until ${allocations} | grep -q run; do sleep 0.2; done`);
    await project.run(0);

    writeSystemJob('system', 'linx', 'windows');
    await rejects(RUN, UNPLACED);
    writeSystemJob('system', 'linux');
    project.write('job.json', project.read('job.json').replace('"Type"', '"Datacenters":["nowhere"],"Type"'));
    await rejects(RUN, /cannot be placed: no nodes are ready in the job's datacenters/);
    assert.equal((await project.sh(allocations)).trim(), 'run');
    await project.sh(`nomad job stop -detach ${project.id}`);
  });

  await scenario('stop_job fails for a job that runs only in another namespace', async (project) => {
    await project.sh('nomad namespace apply staging');
    const stop = (options = '') => `n:stop_job { '${project.id}', ${options} }`;
    writeJob(project, 'exec sleep 900', { Type: 'service', Namespace: 'staging' });
    writeRecipe(project, [RUN]);
    await project.run(0);
    writeJob(project, 'exec sleep 900', { Type: 'service' });
    writeRecipe(project, [stop(`namespace = 'default'`), `n:stop_job 'absent'`, RUN, stop(), stop('purge = true')]);
    assert.doesNotMatch(await project.run(0), /warning/);
    writeRecipe(project, [stop()]);
    assert.match(await project.run(1), /RB3604.*runs in namespace staging.*set namespace = "staging"/);
    writeRecipe(project, [`assert(${stop(`namespace = 'staging'`)}.stopped)`, stop()]);
    await project.follow(0);
  });

  await scenario("Nomad's own warning is printed, even if the job then fails", async (project) => {
    writeRecipe(project, [RUN]);
    for (const code of [0, 1]) {
      writeJob(project, `exit ${code}`);
      project.write('job.json', project.read('job.json').replace('"CPU"', '"IOPS":1,"CPU"'));
      assert.match(await project.run(code), /warning: Nomad accepted job \S+ with 1 warning.*IOPS has been deprecated/);
    }
  });

  await scenario('revert does nothing after a rejected update', async (project) => {
    writeRecipe(project, [RUN]);
    for (const version of ['1', '2']) {
      writeJob(project, `exec sleep 90${version}`, { Type: 'service' });
      await project.run(0);
    }
    writeJob(project, 'true', { Type: 'service', memory: 1e8 });
    writeRecipe(project, [`assert(not pcall(function() ${RUN} end))`, `assert(not n:revert('${project.id}').changed)`]);
    assert.match(await project.run(0), /stays at version 1/);
    writeRecipe(project, [`assert(n:revert { '${project.id}', version = 'previous' }.changed)`, `n:stop_job '${project.id}'`]);
    await project.run(0);
  });
});
