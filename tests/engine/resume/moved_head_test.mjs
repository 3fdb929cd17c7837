// A resume asks if HEAD, the default kubeconfig or DATABASE_URL has changed under finished work.
import assert from 'node:assert/strict';
import { describe } from 'node:test';

import { KUBECONFIG, Project } from '../../support/project.mjs';
import { CHECKOUTS, EVERYWHERE, SAME_DIRECTORY, test, testIn } from '../../support/resume_place.mjs';
import { checkout, COMMIT, corrected } from '../files/inputs/checkout.mjs';
import { InputProject, keeping } from '../files/inputs/project.mjs';

const FIX = `printf new >conf; ${COMMIT} -a`;
const FILES = { conf: 'old', build: 'git show HEAD:conf >out' };
const BUILD = "step('build', function() change 'sh build' end)";
const PLAIN = "step('build', function() change ':' end)";

testIn(CHECKOUTS, 'a committed fix asks about a script that has run Git, and the plan builds the new commit', async (t) => {
  const project = await corrected(t, BUILD, FIX, FILES);
  await project.exits(11, 'resume');
  const report = await project.exits(11, 'resume');
  assert.match(report, /"build" ran while Git was used, before HEAD moved/);
  await project.applyChange(report);
  assert.equal(project.read('out'), 'new');
});

test('one command keeps all steps that have run Git, until HEAD moves again', async (t) => {
  const project = await corrected(t, `${BUILD} step('log', function() change 'git log' end)`, `${FIX}; rm online`, FILES);
  const report = await project.exits(11, 'resume');
  assert.match(report, /"build", "log" ran while Git/);
  await project.follow(1, keeping(report));
  await project.exits(1, 'resume');
  await project.sh(COMMIT);
  await project.exits(11, 'resume');
});

testIn(SAME_DIRECTORY, 'another branch stops a resume in the same directory, and the printed command returns', async (t) => {
  const project = await corrected(t, PLAIN, `git switch -qc feature; ${FIX}`);
  const report = await project.exits(12, 'resume');
  assert.match(report, /RB1235.* on the branch feature/);
  await project.follow(0, /git switch .*/.exec(report)[0]);
  assert.equal(project.read('conf'), 'old');
});

test('--accept-changes moves the run to the other branch', async (t) => {
  const project = await corrected(t, PLAIN, `git switch -qc feature; ${FIX}; rm online`);
  await project.exits(1, 'resume', '--accept-changes');
  await project.exits(1, 'resume');
});

describe('a resume does not ask', { concurrency: 2 }, () => {
  const CASES = {
    'a fix on the same branch without Git commands': [PLAIN, FIX, EVERYWHERE],
    'such a fix after concurrent commands': ["each('build', { 1, 2, 3 }, { jobs = 3 }, function(n) change('sleep 0.' .. n) end)", FIX],
    'Git in another repository': ["step('build', function() change 'git init -q out' change 'git -C out status' end)", FIX],
    'a failed Git command': ["step('build', function() change 'git log; test -e online' end)", FIX],
    "the run's own commit and tag": [`${BUILD} step('release', function() process.sh '${COMMIT}; git tag v1' end)`, ':'],
    "the run's own branch": [`step('release', function() process.sh 'git switch -qc bump; ${COMMIT}' end)`, ':', SAME_DIRECTORY],
    'a detached HEAD at the same commit': [BUILD, 'git switch -q --detach'],
    'a fix on a new branch before any work': ['', `git switch -qc feature; ${FIX}`],
  };
  for (const [name, [steps, script, places = CHECKOUTS]] of Object.entries(CASES)) {
    testIn(places, name, async (t) => {
      await (await corrected(t, steps, script, FILES)).exits(0, 'resume');
    });
  }

  test('a fresh clone at the same commit', async (t) => {
    const project = await checkout(t, "step('log', function() change 'git log' end) step('check', verify)");
    await project.follow(1, 'git clone -q . first; cd first; runbook run r.lua --state ../store');
    await project.follow(0, 'git clone -q . second; cd second; rm -rf ../first; touch online; runbook resume --state ../store');
  });
});

for (const [script, code] of [['cat ~/.kube/config', 12], [':', 0]]) {
  test(`another context of the default kubeconfig exits with ${code} after: ${script}`, async (t) => {
    const project = new InputProject(t, `step('a', function() change '${script}' end) step('check', verify)`, {});
    const home = new Project(t);
    home.write('.kube/config', KUBECONFIG);
    Object.assign(project.env, { HOME: home.root, KUBECONFIG: undefined });
    await project.exits(1, 'run', 'r.lua');
    await project.exits(1, 'resume');
    home.write('.kube/config', KUBECONFIG.replace(':1"', ':2"'));
    project.write('online', '');
    const output = await project.exits(code, 'resume');
    if (code !== 0) assert.match(output, /RB1233 .*\.kube\/config was .*:1 .* is now .*:2 [^]*--may-change KUBECONFIG/);
  });
}

test('DATABASE_URL is compared without its password', async (t) => {
  const project = new InputProject(t, `${PLAIN} step('check', verify)`);
  const resume = (url, code, ...args) => {
    project.env.DATABASE_URL = url;
    return project.exits(code, ...args);
  };
  await resume('postgres://app:hunter21@staging/shop', 1, 'run', 'r.lua');
  await resume('postgres://app:hunter22@staging/shop', 1, 'resume');
  assert.match(await resume('postgres://app:hunter23@production/shop', 12, 'resume'), /RB1233 .*DATABASE_URL was .*@staging/);
  await resume('sqlserver://db;user=app;Password=hunter24', 1, 'resume', '--may-change', 'DATABASE_URL');
  assert.doesNotMatch(await project.sh('cat .runbook/*.db*'), /hunter/);
});

test('only the query fields of DATABASE_URL that select a database are compared', async (t) => {
  const project = new InputProject(t, `${PLAIN} step('check', verify)`);
  const resume = (query, code, ...args) => {
    project.env.DATABASE_URL = `postgres://db/shop?${query}`;
    return project.exits(code, ...args);
  };
  await resume('options=-csearch_path%3Dprod&password=hunter21', 1, 'run', 'r.lua');
  await resume('sslmode=require&options=-csearch_path%3Dprod&password=hunter22', 1, 'resume');
  assert.match(await resume('options=-csearch_path%3Dtest&password=hunter22', 12, 'resume'), /RB1233 .*search_path%3Dprod/);
  assert.doesNotMatch(await project.sh('cat .runbook/*.db*'), /hunter/);
});

test('a parameter keeps the value of a DATABASE_URL that is absent now', async (t) => {
  const project = new InputProject(t, `${PLAIN} step('check', verify)`, {}, "params = { url = param.url { env = 'DATABASE_URL' } }");
  project.env.DATABASE_URL = 'postgres://staging/shop';
  await project.failAndCorrect({});
  delete project.env.DATABASE_URL;
  await project.exits(0, 'resume');
});
