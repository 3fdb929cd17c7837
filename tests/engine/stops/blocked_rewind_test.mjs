// After a kill and an edit, the marks of the interrupted call precede each --from that needs one, and a plan does not decide that call.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { applying, keeping } from '../../support/advice.mjs';
import { StopProject } from './cases.mjs';

const HEADER = "local p = recipe { params = { tag = param.string { default = '1' }, token = param.secret { env = 'TOKEN' } } }";
const STEPS = `local commit = step('version', function() return process.sh { 'git rev-parse HEAD', reads = true }.text end)
  step('build', function() process.sh { 'echo $T $A $C >/dev/null', env = { T = p.token, A = p.tag, C = fs.read 'conf' }, idempotent = true } end)
  step('pay', function() process.sh 'echo began >>effects; if mkdir killed; then kill -9 $PPID; fi' end)`;

const EDITS = {
  file: (project) => project.write('conf', 'new'),
  parameter: (project) => project.write('r.lua', project.read('r.lua').replace("'1'", "'2'")),
  secret: (project) => { project.env.TOKEN = 'second-token'; },
  commit: (project) => project.commit(),
};

function assertMarksComeFirst(output) {
  const from = output.search(/runbook resume .*--from/);
  if (from >= 0) assert.match(output.slice(0, from), /runbook mark \S+ pay call-done[^]*runbook mark \S+ pay not-done/);
}

describe('a blocked --from', { concurrency: 2 }, () => {
  for (const [name, edit] of Object.entries(EDITS)) {
    test(`after a changed ${name}`, async (t) => {
      const project = new StopProject(t, HEADER);
      project.env.TOKEN = 'first-token';
      project.write('conf', 'old');
      project.recipe(STEPS);
      await project.commit();
      await project.exits(null, 'run', 'r.lua');
      await edit(project);
      assertMarksComeFirst((await project.runbook('resume', '--dry-run')).output);
      assertMarksComeFirst((await project.declines(['resume'])).output);
      const { output } = await project.runbook('resume');
      assertMarksComeFirst(output);
      assertMarksComeFirst((await project.runbook('status')).output);
      const type = (line) => project.start('sh', '-c', line.replace('runbook', `'${project.program}'`)).ended;
      const restore = project.snapshot();
      if (output.includes('--ANSWER')) assert.match((await type(keeping(output))).output, /^RB1207 /m);
      assert.deepEqual(project.lines('effects'), ['began']);
      restore();
      await project.exits(0, 'mark', '@last', 'pay', 'not-done', '--reason', 'checked');
      await type(applying((await project.runbook('resume')).output));
      assert.deepEqual(project.lines('effects'), ['began', 'began']);
      assert.equal((await project.json('status')).state, 'ok');
    });
  }
});

test('a finished call that now follows a new step is undecided', async (t) => {
  const project = new StopProject(t);
  const steps = "step('pay', function() effect 'paid' verify() end)";
  await project.fails(steps);
  project.recipe(`step('new', function() effect 'new' end)\n${steps}`);
  assert.match(await project.exits(11, 'resume'), /"pay" is outdated; it is not idempotent[^]*resume \S+ --ANSWER pay\n/);
});

test('--same says that a mark ends the parent into which its command has moved', async (t) => {
  const project = new StopProject(t);
  const command = "process.sh 'echo a >>effects; test -e online'";
  const release = (first) => `step('release', function() ${first} step('b', function() effect 'b' end) end)`;
  await project.fails(release(`step('a', function() ${command} end)`));
  await project.exits(0, 'mark', '@last', 'release/a', 'done', '--reason', 'seen');
  project.recipe(release(command));
  assert.match(await project.exits(12, 'resume'), /whole step counts as marked done, so .* nested steps never run\.\n +runbook resume \S+ --same release/);
});
