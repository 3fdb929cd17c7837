// A resume that cannot read a deployment of the run, with a fake kubectl.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { keeping } from '../../support/advice.mjs';
import { RecipeProject } from '../../support/recipe_project.mjs';

const FAKE = fileURLToPath(new URL('kubectl.sh', import.meta.url));

/** Runs the printed command that has `flag`. */
const followHint = (project, code, flag) => project.exits(code, new RegExp(`runbook resume .*${flag}.*`).exec(project.output)[0]);

/** Deploys, and fails in the next step. kubectl then fails until the file `down` is removed. */
async function deployed(t, header = '') {
  const project = new RecipeProject(t);
  project.install('kubectl', `case "$*" in *' get '*) if [ -e down ]; then echo 'error: You must be logged in' >&2; exit 1; fi ;; esac; . '${FAKE}'`);
  project.write('image', 'old\n');
  project.write('settings', 'a');
  project.write('r.lua', `local sh = require('process').sh
    ${header}
    step('deploy', function()
      require('fs').read 'settings'
      require('kubectl').apply { text = 'kind: Deployment', context = 'test', namespace = 'shop' }
    end)
    step('verify', function() sh { 'test -e online', reads = true } end)
    step('announce', function() sh 'touch announced' end)`);
  await project.run(1);
  await project.sh('touch online down');
  return project;
}

test('the resume stops until the deployment can be read', async (t) => {
  const project = await deployed(t, "on_fail({ reverts = false }, function() sh 'echo failed >>alerts' end)");
  assert.match(await project.exits(12, 'runbook resume'), /RB1233 .*cannot check that Deployment web.* is still deployed: .*logged in/);
  assert.deepEqual([project.exists('announced'), project.lines('alerts')], [false, ['failed']]);
  await project.sh('rm down');
  assert.doesNotMatch(await project.follow(0), /cannot check/);
});

test('the printed answer continues without the check, and later sessions do not ask', async (t) => {
  const project = await deployed(t);
  await project.exits(12, 'rm online; runbook resume');
  await followHint(project, 1, '--reuse deploy');
  await project.exits(0, 'touch online; runbook resume');
  assert.deepEqual(project.lines('effects'), ['new']);
});

test('that answer does not accept a changed file of the step', async (t) => {
  const project = await deployed(t);
  await project.exits(12, 'echo b >settings; runbook resume');
  assert.match(await followHint(project, 11, '--reuse deploy'), /settings/);
  await project.exits(0, keeping(project.output));
});

test('the answer for an unreadable target also covers the deployments', async (t) => {
  const project = await deployed(t, "target('cluster', function() return sh { 'test ! -e down', reads = true }.code end)");
  await project.exits(1, 'runbook resume');
  await followHint(project, 0, '--may-change cluster');
});

test('the answer for a target with a final check does not cover the deployments', async (t) => {
  const project = await deployed(t, "target('chain', function() return 1 end, nil, function() return true end)");
  assert.match(await project.exits(12, 'rm online; runbook resume --may-change chain'), /cannot check that/);
});

test('a cancel does not need the deployment', async (t) => {
  await (await deployed(t)).exits(0, 'runbook cancel @last');
});
