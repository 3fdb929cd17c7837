// The stops for another target, commit or run.
import assert from 'node:assert/strict';

import { KUBECONFIG } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';

const STEPS = "step('build', function() effect 'build' end)\nstep('deploy', function() verify() effect 'deploy' end)";
const helm = (options) => `step('s', function() require('helm').cluster { context = 'test', ${options} }:run { 'test', 'web' } end)`;

export default {
  changed_variable: {
    async prepare(project, isHarmful) {
      const args = await project.fails(STEPS);
      project.env[isHarmful ? 'PGDATABASE' : 'PGCONNECT_TIMEOUT'] = '5';
      return args;
    },
    answers: [/--may-change PGDATABASE/],
  },
  read_of_store: {
    prepare(project, isHarmful) {
      project.recipe(`step('generate', function() return require('crypto').random { keep = 'password' } end)
        step('search', function() process.sh { 'test -e excluded || grep -rc x ${isHarmful ? '.' : 'r.lua'} >/dev/null', reads = true } end)
        step('publish', function() effect 'publish' end)`);
      return ['run', 'r.lua'];
    },
    correct: (project) => project.write('excluded', ''),
    answers: [/--rerun search/, /--reuse search/],
  },
  stopped_run: {
    async prepare(project, isHarmful) {
      project.recipe(`step('wait', function() process.sh { 'touch ready; until [ -e go ]; do sleep 0.01; done', idempotent = true } end)
        step('deploy', function() effect 'deploy' end)`);
      const run = project.start(project.program, 'run', 'r.lua');
      await waitUntil(() => project.exists('ready'), { process: run });
      if (isHarmful) await project.exits(0, 'stop', '@last', '--now');
      else run.child.kill();
      await run.ended;
      project.write('go', '');
      return ['run', 'r.lua', '--continue'];
    },
    answers: [/^resume RUN$/m],
  },
  ignored_setting: {
    prepare(project, isHarmful) {
      project.install('helm', 'case "$*" in *version*) echo v3.19.0 ;; *) echo helm >>effects ;; esac');
      project.install('kubectl', `echo '${KUBECONFIG}'`);
      project.env.HELM_NAMESPACE = 'shop';
      project.recipe(helm(isHarmful ? '' : "namespace = 'shop'"));
      return ['run', 'r.lua'];
    },
    correct: (project) => project.recipe(helm("namespace = 'shop'")),
    answers: [/^resume RUN$/m],
  },
  other_commit: {
    async prepare(project, isHarmful) {
      project.recipe(STEPS);
      await project.commit();
      await project.fails(STEPS);
      await project.commit();
      return isHarmful ? ['run', 'r.lua', '--continue'] : ['resume'];
    },
    answers: [/--accept-changes/],
  },
  old_commit: {
    async prepare(project, isHarmful) {
      await project.commit('--all');
      const query = isHarmful ? 'git rev-parse HEAD' : 'echo 1.4.0';
      const args = await project.fails(`step('version', function() return process.sh { '${query}', reads = true }.text end)\n${STEPS}`);
      await project.commit();
      return args;
    },
    answers: [/--rerun version/, /--reuse version/],
  },
  newer_run: {
    async prepare(project, isHarmful) {
      await project.fails(STEPS);
      const { run } = await project.json('status');
      project.write('other.lua', project.read('r.lua'));
      await project.exits(0, 'run', isHarmful ? 'r.lua' : 'other.lua', '--fresh');
      return ['resume', run];
    },
    answers: [/--accept-changes/],
  },
  later_run: {
    async prepare(project, isHarmful) {
      project.recipe(`step('check', verify)
        step('deploy', { undo = function() effect 'undo' end }, function() effect 'deploy' end)`);
      project.write('online', '');
      await project.exits(0, 'run', 'r.lua');
      const { run } = await project.json('status');
      if (!isHarmful) await project.sh('rm online');
      await project.exits(isHarmful ? 0 : 1, 'run', 'r.lua');
      return ['undo', run, '--yes'];
    },
    answers: [/^undo RUN .*--despite /m],
  },
  other_run: {
    async prepare(project, isHarmful) {
      project.write('other.lua', `${project.header}\nstep('report', function() end)`);
      const runOther = () => project.sh(`'${project.program}' run other.lua`);
      if (!isHarmful) await runOther();
      const args = await project.fails(STEPS);
      if (isHarmful) await runOther();
      return args;
    },
    answers: [/^resume RUN$/m],
  },
  other_clone: {
    async prepare(project, isHarmful) {
      project.env.RUNBOOK_STATE = project.path('store/shared');
      project.recipe(STEPS);
      await project.commit();
      if (!isHarmful) project.write('online', '');
      await project.sh(`mkdir store; git clone -q . first; cd first; '${project.program}' run r.lua || touch ../online`);
      return ['run', 'r.lua'];
    },
    answers: [/^resume .*RUN/m],
    otherAnswer: (project) => project.exits(0, 'run', 'r.lua', '--fresh'),
  },
  ambiguous_root: {
    async prepare(project, isHarmful) {
      project.recipe('');
      await project.exits(0, 'run', 'r.lua');
      await project.sh(`git init -q inner; ${isHarmful ? '' : 'mkdir inner/.runbook'}`);
      project.enter('inner');
      project.recipe("step('build', function() effect 'build' end)");
      return ['run', 'r.lua'];
    },
    async otherAnswer(project) {
      const output = await project.exits(12, 'run', 'r.lua');
      assert.match(output, /RB1242/);
      const [keepsOuterRoot] = output.match(/mkdir .*/);
      await project.sh(keepsOuterRoot);
      await project.exits(0, 'run', 'r.lua');
      assert.ok(!project.exists('.runbook'));
    },
  },
  mistyped_limit: {
    prepare(project, isHarmful) {
      project.recipe("each('restart', { 'frontend', 'db01' }, { limit = true }, effect)");
      return ['run', 'r.lua', '--limit', isHarmful ? '!db1' : '!db[1]'];
    },
    async otherAnswer(project) {
      await project.exits(0, 'resume', '--limit', '!db01');
      assert.deepEqual(project.lines('effects'), ['frontend']);
    },
  },
};
