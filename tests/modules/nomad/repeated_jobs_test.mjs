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

  await scenario('a batch job with count 0 completes, and an unchanged one warns', async (project) => {
    writeRecipe(project, [`assert(${RUN}.status == 'complete')`]);
    writeJob(project, 'true', { count: 0 });
    await project.run(0);
    writeJob(project, 'true');
    await project.run(0);
    assert.match(await project.run(0), /warning: .* was not run again/);
  });

  await scenario('stop_job reports a job in the namespace of its file', async (project) => {
    await project.sh('nomad namespace apply staging');
    writeJob(project, 'exec sleep 900', { Type: 'service', Namespace: 'staging' });
    const stop = `n:stop_job '${project.id}'`;
    writeRecipe(project, [RUN]);
    await project.run(0);
    writeRecipe(project, [stop]);
    assert.match(await project.run(0), /warning: .* in namespace staging was not stopped/);
    writeRecipe(project, [RUN, stop]);
    assert.match(await project.run(1), /set namespace = "staging"/);
    writeRecipe(project, [RUN, `assert(n:stop_job { '${project.id}', namespace = 'staging' }.stopped)`]);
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
    writeRecipe(project, [`assert(n:revert('${project.id}').changed)`, `n:stop_job '${project.id}'`]);
    await project.run(0);
  });
});
