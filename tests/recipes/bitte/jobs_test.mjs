// recipes/bitte/jobs with a real nomad, and a repository that the real nix evaluates. In a network of its own
// (tests/real/parts.sh says how), as root.
import { strict as assert } from 'node:assert';
import { test } from 'node:test';

import { Site } from '../../fakes/bitte/site.mjs';
import { runbook as program, top } from '../../support/paths.mjs';

test('a job is made from a template, fails with its reason, and overwrites nobody', async (t) => {
  const site = await Site.make(t, { keys: 'yes' });
  await site.startNomad();
  const runbook = (line) => site.run(`${program} ${line} --output plain`, site.folder);
  const jobs = (line = '') => runbook(`run ${top}recipes/bitte/jobs.lua ${line}`);
  const says = ({ out, err }) => out + err;

  const listed = await jobs();
  assert.equal(listed.exit, 0, says(listed));
  assert.match(says(listed), /\bweb\b/);

  const template = `${top}tests/recipes/bitte/service.nomad.hcl`;
  const values = JSON.stringify({ does: 'sleep 1000' });
  const made = await jobs(`-p job=api -p template=${template} -p values='${values}' --approve approve`);
  assert.equal(made.exit, 0, says(made));
  assert.match(await site.must('nomad job status api'), /^Status += running$/m);

  const file = 'jobs/api.nomad.hcl';
  const plain = site.read(file);
  const withPassword = plain
    .replace('sleep 1000', 'test $PASSWORD = correct-horse && sleep 1000')
    .replace('driver = "raw_exec"', 'driver = "raw_exec"\n\n      env {\n        PASSWORD = var.db_password\n      }');
  site.write(file, `variable "db_password" {}\n\n${withPassword}`);
  const variables = JSON.stringify({ db_password: 'correct-horse' });
  const typed = await jobs(`-p job=api -p variables='${variables}'`);
  assert.match(says(typed), /db_password in the variables parameter looks like a secret.*SECRET_VARIABLES/s);
  site.env.SECRET_VARIABLES = variables;
  const kept = await jobs('-p job=api --approve approve');
  delete site.env.SECRET_VARIABLES;
  assert.equal(kept.exit, 0, says(kept));
  assert.match(await site.must('nomad job inspect api'), /"PASSWORD": "correct-horse"/);
  assert.equal((await site.run('grep -rl correct-horse .runbook', site.folder)).out, '');
  assert.doesNotMatch(says(typed) + says(kept), /correct-horse/);

  site.write(file, plain.replace('sleep 1000', 'echo no such database >&2; exit 3'));
  const failed = await jobs('-p job=api --approve approve');
  assert.notEqual(failed.exit, 0);
  assert.match(says(failed), /no such database/);
  await runbook('cancel @last');

  site.write(file, plain.replace('sleep 1000', 'echo now there is one; sleep 1000'));
  const planned = await jobs('-p job=api');
  assert.equal(planned.exit, 10, says(planned));
  await site.must(`sed 's/memory = 16/memory = 17/' ${file} >theirs.hcl && nomad job run -detach theirs.hcl`);
  const refused = await runbook('resume @last --approve approve');
  assert.notEqual(refused.exit, 0);
  assert.match(says(refused), /job api was modified after the plan/);
  assert.match(says(refused), /--rerun plan --rerun approve/);
});

test('a failure of cue does not hide other jobs, and a corrected job of cue is rendered again', async (t) => {
  const site = await Site.make(t, { keys: 'yes' });
  await site.startNomad();
  const runbook = (line) => site.run(`${program} ${line} --output plain 2>&1`, site.folder);
  const jobs = (line = '') => runbook(`run ${top}recipes/bitte/jobs.lua ${line}`);
  await site.must('mkdir cue.mod');
  site.write('cue.mod/module.cue', 'module: "example.com/ops"\n');
  site.write('deploy.cue', 'package ops\nimport "example.com/ops/missing"\nrendered: missing.all\n');
  const listed = await jobs();
  assert.equal(listed.exit, 0, listed.out);
  assert.match(listed.out, /no job of cue is available.*\bweb\b/s);

  const define = (script) => {
    const task = { Name: 'play', Driver: 'raw_exec', Config: { command: '/bin/sh', args: ['-c', script] } };
    const group = {
      Name: 'play',
      Tasks: [{ ...task, Resources: { CPU: 50, MemoryMB: 16 } }],
      RestartPolicy: { Attempts: 0, Mode: 'fail' },
      ReschedulePolicy: { Attempts: 0, Unlimited: false },
      Update: { MinHealthyTime: 1e9, HealthyDeadline: 20e9, ProgressDeadline: 30e9 },
    };
    const Job = { ID: 'play', Name: 'play', Type: 'service', Datacenters: ['dc1'], TaskGroups: [group] };
    site.write('deploy.cue', `package ops\nrendered: staging: play: ${JSON.stringify({ Job })}\n`);
  };
  define('exit 3');
  const failed = await jobs('-p job=staging/play --approve approve');
  const [, rerun] = /after an edit of the job, run: runbook (resume .*)/.exec(failed.out) ?? assert.fail(failed.out);
  define('sleep 1000');
  const corrected = await runbook(`${rerun} --approve approve`);
  assert.equal(corrected.exit, 0, corrected.out);
  assert.match(await site.must('nomad job inspect play'), /sleep 1000/);
});
