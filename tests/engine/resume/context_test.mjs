// What a session records about its context, and what the next one keeps or reports.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { expectExit } from '../cluster/manual_cluster.mjs';
import { serve, startJob, status, writeJob } from '../web/server.mjs';

const COMMIT = 'git -c user.name=a -c user.email=a@b commit --allow-empty -am change';
const DIFFERENCE = /is now|has changed(?! since)|changed during|uncommitted|be compared/;

async function repository(t, env) {
  const project = new Project(t, env);
  project.write('app.yaml', 'one');
  await project.sh(`git init -q; git add .; ${COMMIT}`);
  return project;
}

/** Resumes a run that stays at its gate. Without patterns, it must report no difference. */
async function resume(project, flags = [], ...patterns) {
  const { output } = await expectExit(project.runbook('resume', ...flags), 10, ...patterns);
  if (patterns.length === 0) assert.doesNotMatch(output, DIFFERENCE);
  return output;
}

const database = (declaration = "string { env = 'DB', may_change = true }") => `
  local p = recipe { params = { db = param.${declaration} } }
  local function put(what) return function() require('process').sh('echo ' .. what .. ' ' .. p.db .. ' >>done') end end
  finally(put 'clean')
  step('schema', { undo = put 'undo' }, put 'schema') gate 'load' step('data', put 'data')`;

for (const command of [['resume', '--approve', 'load'], ['cancel', '@last'], ['undo', '@last', '--yes']]) {
  test(`${command[0]} uses the last -p value, and not the variable that it overrode`, async (t) => {
    const project = new Project(t, { DB: 'production' });
    await startJob(project, 10, database(), '-p', 'db=old');
    await resume(project);
    await resume(project, ['-p', 'db=new'], /parameter db was old \(-p\) and is now new \(-p\)/);
    await expectExit(project.runbook(...command), 0);
    assert.match(project.read('done'), /^schema old\n(\w+ new\n)+$/);
  });
}

test('a changed variable or a -P file replaces a -p value, but an unset variable does not', async (t) => {
  const project = new Project(t, { DB: 'production' });
  await startJob(project, 10, database(), '-p', 'db=staging');
  for (project.env.DB of [undefined, 'production']) await resume(project);
  project.write('test.env', 'DB=test\n');
  await resume(project, ['-P', 'test.env'], /is now test \(file \S*test.env\)/);
  await resume(project);
  await project.sh('rm test.env');
  project.env.DB = 'replica';
  await resume(project, ['-o', 'quiet'], /is now replica \(env DB\)/);
  delete project.env.DB;
  await expectExit(project.runbook('resume', '--approve', 'load'), 0);
  assert.equal(project.lines('done')[1], 'data replica');
});

test('a -p value given to a resume overrides the profile from then on', async (t) => {
  const project = new Project(t);
  project.write('runbook.yaml', 'version: 1\nprofiles: { prod: { params: { db: main } } }');
  await startJob(project, 10, database(), '--profile', 'prod');
  await resume(project, ['-p', 'db=spare'], /was main \(profile prod\)/);
  await expectExit(project.runbook('resume', '--approve', 'load'), 0);
  assert.equal(project.lines('done')[1], 'data spare');
});

test('a rejected path is accepted with the suggested flag, and then moves with the project', async (t) => {
  const [project, copy] = [new Project(t), new Project(t)];
  await startJob(project, 10, database('path {}'), '-p', 'db=bad');
  await expectExit(project.runbook('resume', '-p', 'db=good'), 12, /--may-change db/);
  await resume(project, ['-p', 'db=good', '--may-change', 'db'], /is now \S*good/);
  await project.sh(`mv .runbook job.lua done ${copy.root}`);
  assert.doesNotMatch((await expectExit(copy.runbook('resume', '--approve', 'load'), 0)).output, /parameter db was/);
  assert.equal(copy.lines('done')[1], `data ${copy.path('good')}`);
});

test('a called recipe reports a parameter that follows its variable', async (t) => {
  const project = new Project(t, { DB: 'one' });
  project.write('child.lua', "recipe { params = { db = param.string { env = 'DB', may_change = true } } } gate 'go'");
  await startJob(project, 10, "run_recipe './child.lua'");
  project.env.DB = 'two';
  await resume(project, [], /parameter child\/db was one and is now two/);
  await resume(project);
});

test('credentials are neither recorded nor printed', async (t) => {
  const project = new Project(t, {
    DB: 'http://u:hunter20@zero/', DOCKER_HOST: 'ssh://u:hunter/2@1@build', PGDATABASE: 'postgres:///shop?password=hunter22&host=db1',
    PGSERVICE: "host=db1 password = 'a hunter23'", KUBECONFIG: 'users:\n- token: hunter24', PGHOST: 'hunter25', NOMAD_ADDR: 'u:hunter26@nomad',
  });
  const recipe = database("url { env = 'DB', may_change = true }").replace('finally', "secret('host', { env = 'PGHOST' }) finally");
  await startJob(project, 10, recipe, '-p', 'db=http://u:hunter27@one/');
  let output = await resume(project, ['-p', 'db=http://u:hunter28@two/'], /is now http:..u:\[secret\]@two/);
  output += (await expectExit(project.runbook('resume', '--approve', 'load'), 0)).output;
  output += (await expectExit(project.runbook('show'), 0, /ssh:..\*\*\*@build/, /shop\?\*\*\*&host=db1/)).output;
  assert.doesNotMatch(output + await project.sh('cat .runbook/*.db*'), /hunter/);
  assert.equal(project.lines('done')[1], 'data http://u:hunter28@two/');
});

test('show, reports and the web UI show the context, and hints keep a pending --until', async (t) => {
  const project = await repository(t, { AWS_PROFILE: 'staging' });
  project.write('app.yaml', 'two');
  writeJob(project, `${database()} gate 'last'`);
  const { output } = await expectExit(project.runbook('run', 'job.lua', '-p', 'db=a', '--until', 'data'), 10, /runbook resume/);
  assert.doesNotMatch(output, /runbook resume \S+(?!\S| --until data)/);
  const { run, context } = await status(project);
  assert.equal(context.git.commit, await project.sh('git rev-parse HEAD'));
  const pages = [(await (await serve(project)).get('page', { run })).html];
  for (const args of [['show'], ['report', run], ['report', run, '--format', 'markdown']]) pages.push((await project.runbook(...args)).stdout);
  for (const page of pages) {
    for (const text of [`${context.git.commit.slice(0, 12)}, modified: app.yaml`, '--until=data', 'AWS_PROFILE=staging', 'db=a (-p)']) {
      assert.ok(page.includes(text), `${text}\n${page}`);
    }
  }
  assert.match(pages[1], /journal +\d+ events, head [0-9a-f]{64}\n/);
  const everyday = await expectExit(project.runbook('status'), 0, /parameter +db=a/);
  assert.doesNotMatch(everyday.stdout, /journal|session|commit|AWS_PROFILE|@/i);
  await expectExit(project.runbook('resume', '--approve', 'load', '--until', 'data'), 0);
  assert.deepEqual((await status(project)).next, [`runbook resume ${run}`]);
  delete project.env.AWS_PROFILE;
  await expectExit(project.runbook('resume', '--dry-run'), 0, /AWS_PROFILE was staging/);
  await expectExit(project.runbook('resume'), 12, /RB1233.*AWS_PROFILE was staging and is now not set/);
});

test("later commits and edits are differences, but the run's own are not", async (t) => {
  const project = await repository(t);
  await startJob(project, 1, `step('a', function() sh 'cat app.yaml; ${COMMIT}; echo two >app.yaml' end) step('b', function() sh 'test -e fixed' end) gate 'go'`);
  await project.sh('touch fixed; git add app.yaml; touch -d yesterday app.yaml; cp .git/index index');
  await resume(project);
  await project.sh('cmp .git/index index; echo three >app.yaml');
  assert.match(await project.exits(11, 'resume'), /app\.yaml has changed since it was read while "a" ran/);
  await project.exits(10, 'resume', '--reuse', 'a');
  await project.sh(COMMIT);
  await resume(project, ['--reuse', 'a'], /Git commit was \w{12} and is now \w{12}/);
});

test('edits in a submodule are differences', async (t) => {
  const project = await repository(t);
  await project.sh(`git clone -q . chart; git add chart; ${COMMIT}; echo two >chart/app.yaml`);
  await startJob(project, 10, "gate 'go'");
  await resume(project);
  project.write('chart/app.yaml', 'three');
  await resume(project, [], /has changed: chart/);
});

test('after a kill, the modified files are named as not comparable', async (t) => {
  const project = await repository(t);
  await startJob(project, 10, "gate 'one' step('a', { idempotent = true }, function() sh 'grep two app.yaml || { echo two >app.yaml; kill -9 $PPID; }' end) gate 'two'");
  await expectExit(project.runbook('resume', '--approve', 'one'), null);
  await resume(project, [], /cannot be compared .*now: app.yaml/);
  await resume(project);
});

test('a run that succeeds records its commit without starting git', async (t) => {
  const layouts = [':', 'for b in a b y z; do git branch $b; done; git pack-refs --all', `git worktree add -q tree; cd tree; ${COMMIT} -q`, 'git checkout -q --detach'];
  const project = await repository(t);
  project.write('spy/git', '#!/bin/sh\ntouch "$HOME/started"', 0o755);
  for (const layout of layouts) {
    const [commit, json] = (await project.sh(`${layout}; git rev-parse HEAD; mkdir -p .runbook; echo "step('a', function() end)" >r.lua
      PATH=$HOME/spy:$PATH; '${runbook}' run r.lua; '${runbook}' status -o json`)).split('\n');
    assert.equal(JSON.parse(json).context.git.commit, commit, layout);
  }
  assert.ok(!project.exists('started'));
});

test('if git fails or hangs, the modified files are unknown', async (t) => {
  const project = await repository(t);
  const git = { commit: await project.sh('git rev-parse HEAD') };
  project.install('git', 'exec sleep 1000');
  writeJob(project, "step('a', { idempotent = true }, function() sh 'test -e started || { : >started; exec sleep 1000; }' end) gate 'go'");
  const started = project.start(runbook, 'run', 'job.lua');
  await waitUntil(() => project.exists('started'), { process: started });
  started.child.kill('SIGINT');
  await expectExit(started, 130);
  assert.deepEqual((await status(project)).context.git, git);
  project.install('git', 'exit 128');
  await resume(project);
  assert.deepEqual((await status(project)).context.git, git);
});

test("someone else's commit during a session is reported, and an approval does not continue", async (t) => {
  const project = await repository(t);
  const started = startJob(project, 10, "step('a', function() sh 'touch started; until test -e committed; do sleep 0.05; done' end) gate 'go' gate 'last'");
  await waitUntil(() => project.exists('started'));
  await project.sh(`echo two >app.yaml; ${COMMIT}; touch committed`);
  const run = await started;
  const change = /commit changed during the previous session/;
  assert.match(await (await serve(project)).onlyRecords(run, 'approve', 2), change);
  await resume(project, [], change);
  await resume(project);
});

test('tracked files are compared before the first commit', async (t) => {
  const project = new Project(t);
  await project.sh('echo one >app.yaml; git init -q; git add app.yaml');
  await startJob(project, 10, "gate 'go'");
  await resume(project);
  project.write('app.yaml', 'two');
  await resume(project, [], /has changed: app.yaml/);
});

test('without Git, a resume in another directory says that the files cannot be compared', async (t) => {
  const [project, copy] = [new Project(t), new Project(t)];
  await startJob(project, 10, "gate 'go'");
  await project.sh(`cp -r .runbook job.lua ${copy.root}`);
  await resume(copy, [], /files cannot be compared/);
  await resume(copy);
});

test('the starter is told that another person must approve, and a rejected --approve keeps the context', async (t) => {
  const project = new Project(t, { AWS_PROFILE: 'staging' });
  writeJob(project, "gate('go', { self_approval = false })");
  const { output } = await expectExit(project.runbook('run', 'job.lua', '--until', 'go'), 10, /someone other than/);
  assert.doesNotMatch(output, /--approve/);
  assert.match((await project.runbook('status')).output, /anyone except/);
  const { context } = await status(project);
  project.env.AWS_PROFILE = 'prod';
  await expectExit(project.runbook('resume', '--approve', 'go'), 30, /needs a second person/);
  assert.deepEqual((await status(project)).context, context);
});
