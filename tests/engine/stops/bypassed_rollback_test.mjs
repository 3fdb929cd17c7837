// Neither a skip, nor a failure or interruption of the rollback itself, hides a possible rollback.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { StopProject } from './cases.mjs';

const DEPLOY = "step('deploy', function() effect 'v2' end)";
const RECIPES = {
  on_fail: `on_fail(function() effect 'v1' end)\n${DEPLOY}\nstep('check', verify)`,
  'the step': `${DEPLOY}\nstep('check', function() if not pcall(verify) then effect 'v1' fail 'unhealthy' end end)`,
};
const ANNOUNCE = "\nstep('announce', function() effect 'announce' end)";

for (const [name, recipe] of Object.entries(RECIPES)) {
  for (const [decision, rest] of [[['skip', '@last', 'check'], ''], [['mark', '@last', 'check', 'done'], ANNOUNCE]]) {
    test(`after a rollback by ${name}, ${decision[0]} leaves the question open, and both printed resumes answer it`, async (t) => {
      for (const [flag, expected] of [['--reuse', ['v2', 'v1']], ['--from', ['v2', 'v1', 'v2']]]) {
        const project = new StopProject(t);
        await project.fails(recipe + rest);
        await project.exits(0, ...decision, '--reason', 'flaky');
        await project.exits(11, 'resume');
        const output = await project.exits(11, 'resume');
        assert.match(output, /may have rolled back step "deploy"/);
        assert.deepEqual(project.lines('effects'), ['v2', 'v1']);
        const [, command] = output.match(new RegExp(`runbook (resume \\S+ ${flag} .*)`));
        await project.exits(0, ...command.split(' '));
        assert.deepEqual(project.lines('effects'), rest ? [...expected, 'announce'] : expected);
      }
    });
  }
}

test('a skip of the step that made and reverted the change needs no other answer', async (t) => {
  const project = new StopProject(t);
  await project.fails("step('deploy', function() effect 'v2' if not pcall(verify) then effect 'v1' fail 'unhealthy' end end)");
  await project.exits(0, 'skip', '@last', 'deploy', '--reason', 'not today');
  await project.exits(0, 'resume');
});

test('a rollback command that fails may have taken effect', async (t) => {
  for (const isIdempotent of [true, false]) {
    const project = new StopProject(t);
    await project.fails(`${DEPLOY}\nstep('check', function()
      if not pcall(verify) then
        process.run { 'sh', '-c', 'echo v1 >>effects; false', idempotent = ${isIdempotent} }
        fail 'unhealthy'
      end
    end)`);
    await project.exits(11, 'resume');
    assert.match(await project.exits(11, 'resume', '--repeat', 'check'), /may have rolled back step "deploy"/);
  }
});

test('so may one that the same helper runs as the check', async (t) => {
  const project = new StopProject(t);
  await project.fails(`local function run(options) process.sh(options) end\n${DEPLOY}\nstep('check', function()
    if not pcall(run, { 'test -e online', reads = true }) then
      run { 'echo v1 >>effects; false', idempotent = true }
      fail 'unhealthy'
    end
  end)`);
  await project.exits(11, 'resume');
  assert.match(await project.exits(11, 'resume', '--repeat', 'check'), /may have rolled back step "deploy"/);
});

const KILLED = `process.sh 'echo v1 >>effects; kill -9 $PPID'`;

test('--rerun of a step that was killed in a rollback asks, and both printed resumes answer it', async (t) => {
  for (const [flag, expected] of [['--reuse', ['v2', 'v1']], ['--from', ['v2', 'v1', 'v2']]]) {
    const project = new StopProject(t);
    project.recipe(`${DEPLOY}\nstep('check', function() if not pcall(verify) then ${KILLED} fail 'unhealthy' end end)`);
    await project.exits(null, 'run', 'r.lua');
    project.write('online', '');
    const output = await project.exits(11, 'resume', '--rerun', 'check');
    assert.match(output, /may have rolled back\s+step\s+"deploy"/);
    const [, command] = output.match(new RegExp(`runbook (resume \\S+ ${flag} .*)`));
    await project.exits(0, ...command.split(' '));
    assert.deepEqual(project.lines('effects'), expected);
  }
});

for (const [step, code, expected] of [['check', 11, ['v2', 'v1']], ['deploy', 0, ['v2', 'v1', 'v2']]]) {
  test(`--from ${step} after a kill in a rollback exits with ${code}`, async (t) => {
    const project = new StopProject(t);
    const killed = `process.sh { 'echo v1 >>effects; kill -9 $PPID', idempotent = true }`;
    project.recipe(`${DEPLOY}\nstep('check', function() if not pcall(verify) then ${killed} fail 'unhealthy' end end)`);
    await project.exits(null, 'run', 'r.lua');
    project.write('online', '');
    const output = await project.exits(code, 'resume', '--from', step, '--yes');
    assert.deepEqual(project.lines('effects'), expected);
    if (code !== 0) await project.exits(0, ...output.match(/runbook (resume \S+ --reuse .*)/)[1].split(' '));
  });
}

async function killedInRollback(t, deploy = DEPLOY) {
  const project = new StopProject(t);
  project.recipe(`step('prepare', function() effect 'prepare' end)\n${deploy}\nstep('check', function()
    if not pcall(verify) then process.sh { 'echo v1 >>effects; kill -9 $PPID', idempotent = true } fail 'unhealthy' end end)`);
  await project.exits(null, 'run', 'r.lua');
  project.write('online', '');
  return project;
}

for (const [name, deploy] of Object.entries({
  'a once call': DEPLOY,
  'an idempotent call': "step('deploy', function() process.sh { 'echo v2 >>effects', idempotent = true } end)",
})) {
  test(`a resume asks after a rewind of a step that was killed while it rolled back ${name}`, async (t) => {
    const project = await killedInRollback(t, deploy);
    await project.exits(0, 'rewind', '@last', '--to', 'check', '--yes');
    await project.exits(11, 'resume');
    const output = await project.exits(11, 'resume');
    assert.match(output, /may have rolled back\s+step\s+"deploy"/);
    await project.exits(0, ...output.match(/runbook (resume \S+ --reuse .*)/)[1].split(' '));
    assert.deepEqual(project.lines('effects'), ['prepare', 'v2', 'v1']);
  });
}

for (const targets of [['deploy'], ['check', 'deploy']]) {
  test(`nothing is asked after a rewind to ${targets.join(', and then to ')}`, async (t) => {
    const project = await killedInRollback(t);
    for (const target of targets) await project.exits(0, 'rewind', '@last', '--to', target, '--yes');
    await project.exits(0, 'resume');
    assert.deepEqual(project.lines('effects'), ['prepare', 'v2', 'v1', 'v2']);
  });
}

for (const [name, body, flags] of [
  ['without a failure', `fs.exists 'log' if not fs.exists 'online' then ${KILLED} end`, []],
  ['together with the change', `if not pcall(verify) then ${KILLED} end`, ['--rerun', 'deploy']],
]) {
  test(`--rerun of a killed step asks nothing ${name}`, async (t) => {
    const project = new StopProject(t);
    project.recipe(`${DEPLOY}\nstep('check', function() ${body} end)`);
    await project.exits(null, 'run', 'r.lua');
    project.write('online', '');
    await project.exits(0, 'resume', '--rerun', 'check', ...flags);
  });
}

test('the failed attempts of a retry loop are no rollback', async (t) => {
  const project = new StopProject(t);
  await project.fails(`${DEPLOY}\nstep('notify', function()
    for _ = 1, 2 do
      if pcall(process.sh, { 'test -e online', idempotent = true }) then return end
    end
    fail 'offline'
  end)`);
  await project.exits(0, 'resume');
});
