// A file is corrected after a finished step's command has read it.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { TerminalRun } from '../../../support/terminal_run.mjs';
import { checkout, COMMIT, corrected } from './checkout.mjs';
import { flagsOf, InputProject, keeping, planIn } from './project.mjs';

const COPY = "step('copy', function() change 'cat conf >out' end)";
const LIST = "step('list', function() change 'ls site >out' end)";
const SITE = { conf: 'old', 'site/a': 'old', 'site/b': 'old' };
const many = (count, prefix) => Object.fromEntries(Array.from({ length: count }, (_, i) => [`${prefix}${i}/file`, 'old']));

describe('a correction stops the resume', { concurrency: 2 }, () => {
  const CASES = {
    'an edit': {},
    'a staged edit': { correction: 'printf new >conf; git add conf' },
    'a commit': { correction: `printf new >conf; git add conf; ${COMMIT}` },
    'a replaced file with an old time': { correction: 'printf new >next; touch -d 2001-01-01 next; mv next conf' },
    'a deletion': { correction: 'rm conf', finding: /conf was deleted after it was read while "copy" ran/ },
    'a new executable bit': { correction: 'chmod +x conf' },
    'an edit of a file that was already modified': { before: 'printf draft >conf' },
    'a return to the committed content': { before: 'printf draft >conf', correction: 'git checkout -q conf' },
    'a repository without a commit': { before: 'rm -rf .git; git init -q; git add conf' },
    'a file that a step has made executable': { steps: `step('mode', function() change 'chmod +x conf' end) ${COPY}` },
    'a file that a finished call read in an earlier attempt': {
      steps: "step('copy', { retry = { attempts = 2, on = { 'RB0612' } } }, function() process.sh 'cat conf >out' change 'test -e a.log || ! touch a.log' end)",
    },
    'a file in a directory that a step has replaced': {
      steps: "step('reset', function() change 'rm -r site' change 'git checkout site' end) step('copy', function() change 'cat site/a' end)",
      correction: 'printf new >site/a', finding: /site\/a has changed since it was read while "copy" ran/,
    },
    'one of over 200 files': {
      files: many(150, 'a/'), steps: "step('copy', function() change 'cat a/*/file site/* conf' end)",
      before: `for i in $(seq 100); do echo >site/$i; done; git add -A; ${COMMIT}`,
      correction: 'printf new >site/a', finding: /site\/a has changed since it was read while "copy" ran/,
    },
    'a file of a large checkout': {
      files: many(210, 'a/'), steps: "step('copy', function() change 'cat a/209/file' end)",
      correction: 'printf new >a/209/file', finding: /a\/209\/file has changed/,
    },
    'an ignored variables file of Terraform': {
      before: 'echo *.tfvars >>.gitignore; echo a >terraform.tfvars', steps: "step('copy', function() change 'cat terraform.tfvars' end)",
      correction: 'echo b >terraform.tfvars', finding: /terraform.tfvars has changed/,
    },
    'a file in a submodule': {
      before: `mkdir sub; cd sub; git init -q; echo a >file; git add file; ${COMMIT}; cd ..; git add sub 2>&1; ${COMMIT}`,
      steps: "step('copy', function() change 'cat sub/file' end)", correction: 'echo b >sub/file', finding: /sub\/file has changed/,
    },
    'an unread file in a listed directory': { steps: LIST, correction: 'printf new >site/a', finding: /site\/a has changed since its directory was listed while "list" ran/ },
    'a file added to a listed directory': { steps: LIST, correction: 'touch site/c; git add site', finding: /site\/c is new since/ },
    'a directory added to a listed directory': { steps: LIST, correction: 'mkdir site/c; touch site/c/d; git add site', finding: /site\/c is new since/ },
    'a file that left a listed directory': { steps: LIST, correction: 'git rm -q site/a', finding: /site\/a was deleted after its directory was listed while "list" ran/ },
    'a listed file that the failed step has read too': {
      steps: `${LIST} step('s', function() change 'cat site/a' verify() end)`, correction: 'printf new >site/a', finding: /site\/a has changed since its directory was listed while "list" ran/,
    },
    "a tracked file with on_replay = 'reuse'": { header: "on_replay = 'reuse'" },
    "on_replay = 'repeat'": { header: "on_replay = 'repeat'" },
    "a declared input with on_replay = 'repeat'": {
      steps: "step('copy', { on_replay = 'repeat' }, function() fs.copy('conf', 'out') end)", finding: /conf has changed since "copy" used it/,
    },
  };
  for (const [name, { steps = COPY, files, before = ':', correction = 'printf new >conf', finding, header }] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await checkout(t, `${steps} step('check', verify)`, { ...SITE, ...files }, header);
      await project.sh(`${before}; sleep 0.02`);
      await project.failAndCorrect({});
      await project.sh(correction);
      const report = await project.exits(11, 'resume');
      assert.match(report, finding ?? /conf has changed since it was read while "copy" ran/);
      await project.follow(0, keeping(report));
    });
  }
});

describe('a resume asks nothing', { concurrency: 2 }, () => {
  const reading = (file) => `step('copy', function() change 'cat ${file}' end)`;
  const CASES = {
    'a file was only touched': { correction: 'touch conf' },
    'a modified file was committed as it was': { before: 'printf draft >conf', correction: `git add -A; ${COMMIT}` },
    'an untracked file was committed as it was': { before: 'echo >site/c', steps: reading('site/*'), correction: `git add -A; ${COMMIT}` },
    'no step used the file': { correction: 'printf new >site/a' },
    'only the failed step read the file': { steps: `${COPY} step('s', function() change 'cat site/a' verify() end)`, correction: 'printf new >site/a' },
    'the recipe was edited outside its finished steps': { steps: "step('s', function() change 'ls; cat r.lua' end)", correction: 'echo "-- fixed" >>r.lua' },
    'only a step that accepts it read an untracked file': {
      before: 'echo a >.env', steps: "step('s', { on_replay = 'reuse' }, function() fs.read '.env' end) step('t', function() change ':' end)", correction: 'echo b >.env',
    },
    'a wait polled the file': { steps: "wait_until('w', { timeout = '1m' }, function() return process.sh { 'cat conf', reads = true } end)" },
    'the command reads an untracked credential': {
      before: 'echo first-key >.env', steps: "step('s', function() process.sh { 'cat .env', keep = 'key', reads = true } end)", correction: 'echo second-key >.env',
    },
  };
  for (const [name, { steps = COPY, files, before = ':', correction = 'printf new >conf' }] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await checkout(t, `${steps}\nstep('check', verify)`, { ...SITE, ...files });
      await project.sh(`${before}; sleep 0.02`);
      await project.failAndCorrect({});
      await project.sh(`sleep 0.02; ${correction}`);
      assert.doesNotMatch(await project.exits(0, 'resume'), /(has changed|is new) since/);
    });
  }
});

test('the plan applies the correction, and restoring the file also answers', async (t) => {
  const project = await corrected(t, COPY);
  assert.match(await project.exits(0, 'resume', '--dry-run'), /conf has changed since it was read while "copy" ran/);
  const report = await project.exits(11, 'resume');
  assert.equal(flagsOf(planIn(report)), '--ANSWER copy');
  await project.applyChange(report);
  assert.equal(project.read('out'), 'new');

  const restored = await corrected(t, COPY);
  await restored.exits(11, 'resume');
  await restored.sh('git checkout -q conf');
  await restored.exits(0, 'resume');
});

test('--reuse holds for its own step, until the file changes again', async (t) => {
  const project = await corrected(t, `${COPY} step('again', function() change 'cat conf' end)`);
  await project.sh('rm online');
  assert.match(await project.exits(11, 'resume', '--reuse', 'copy'), /RB1227 +conf has changed since it was read while "again" ran/);
  await project.exits(1, 'resume', '--reuse', 'again');
  await project.exits(1, 'resume');
  project.write('conf', 'newer');
  assert.match(await project.exits(11, 'resume'), /since it was read while "copy", "again" ran/);
});

test('an edit at a terminal gate is a correction', async (t) => {
  const project = await checkout(t, `${COPY} gate 'go' step('next', function() change 'cp out live' end)`);
  const terminal = new TerminalRun(project, ['run', 'r.lua']);
  await terminal.expect('your choice:');
  await project.sh('sleep 0.3; printf new >conf');
  terminal.press('a', 'Enter');
  await terminal.answer(/conf has changed since/, 'e');
  await terminal.answer(/go/, 'a');
  await terminal.exits(0);
  assert.equal(project.read('live'), 'new');
});

describe('after a kill', () => {
  async function killed(t, script, before = ':') {
    const project = await checkout(t, `${COPY} step('w', function() change 'test -e online || { sleep 0.05; ${script}; kill -9 $PPID; }' end)`);
    await project.sh(`${before}; sleep 0.02`);
    await project.exits(null, 'run', 'r.lua');
    await project.sh('while test -s .runbook/runs/*/children.lock; do sleep 0.05; done; sleep 0.05; touch online');
    return project;
  }

  test('a correction stops the resume', async (t) => {
    const project = await killed(t, 'true');
    project.write('conf', 'new');
    assert.match(await project.exits(11, 'resume'), /conf has changed since it was read while "copy" ran/);
  });

  test('a change by the killed command is no correction', async (t) => {
    assert.doesNotMatch(await (await killed(t, 'printf new >conf')).exits(0, 'resume'), /has changed/);
  });

  test('a file that was modified before the run is no correction', async (t) => {
    assert.doesNotMatch(await (await killed(t, 'true', 'printf draft >conf')).exits(0, 'resume'), /has changed since/);
  });
});

describe('in another checkout', () => {
  const resumeIn = (project, code, clone, flags = '') =>
    project.follow(code, `${clone} out.d; mv .runbook out.d; cd out.d; touch online; runbook resume ${flags}`);
  const READ = "step('read', function() change 'cat conf' end)";

  test('the same commit asks nothing', async (t) => {
    await resumeIn(await corrected(t, READ, ':'), 0, 'git clone -q .');
  });

  test('a committed correction stops the resume', async (t) => {
    const project = await corrected(t, READ, `printf new >conf; git add conf; ${COMMIT}`);
    assert.match(await resumeIn(project, 11, 'git clone -q .', '--accept-changes'), /conf has changed since it was read while "read" ran/);
  });

  test('a shallow clone that lacks the earlier commit asks', async (t) => {
    const project = await corrected(t, READ, `printf new >conf; git add conf; ${COMMIT}`);
    assert.match(await resumeIn(project, 11, 'git clone -q --depth 1 "file://$PWD"', '--accept-changes'), /this checkout lacks commit/);
  });
});

test('a project in a subdirectory sees the rest of its checkout', async (t) => {
  const project = await checkout(t, "step('copy', function() change 'cat ../conf' end) step('check', verify)");
  await project.follow(1, 'mkdir -p ops/.runbook; mv r.lua ops; cd ops; runbook run r.lua');
  assert.match(await project.follow(11, 'printf new >conf; cd ops; runbook resume'), /\.\.\/conf has changed/);
});

test('without Git, a resume compares the content', async (t) => {
  const project = await new InputProject(t, `${COPY} step('check', verify)`).failAndCorrect({ conf: 'old' });
  await project.follow(1, 'rm online; runbook resume');
  project.writeAll({ conf: 'new', online: '' });
  await project.applyChange(await project.exits(11, 'resume'));
  assert.equal(project.read('out'), 'new');
});

test('without Git, only a new file like those that a step has read outdates its listing', async (t) => {
  const project = await new InputProject(t, "step('load', function() change 'cat m/*' end) step('check', verify)", { 'm/1.sql': '' }).failAndCorrect({ 'm/notes.txt': '' });
  await project.follow(1, 'rm online; runbook resume');
  project.write('m/2.sql', '');
  assert.match(await project.exits(11, 'resume'), /m\/2\.sql is new/);
});

test('a name with a secret is not recorded', async (t) => {
  const project = await checkout(t, `local token = secret('token', { env = 'TOKEN' })
    step('copy', function() process.sh { 'cat $T conf', env = { T = token }, reads = true } end) step('check', verify)`, { conf: '', 'very-private': '' });
  project.env.TOKEN = 'very-private';
  const events = await project.exits(1, 'run', 'r.lua', '-o', 'json');
  assert.match(events, /"files":\["conf"\]/);
  assert.doesNotMatch(events, /very-private/);
});

test('a name that cannot be recorded does not hide the other reads', async (t) => {
  const project = await checkout(t, "step('copy', function() change 'cat odd* conf >out' end) step('check', verify)");
  await project.sh(`touch "odd$(printf '\\377')"`);
  await project.failAndCorrect();
  await project.sh('rm odd*');
  assert.match(await project.exits(11, 'resume'), /conf has changed/);
});

test("Git's pathspec variables do not hide a correction", async (t) => {
  const project = await corrected(t, "step('copy', function() change 'cp conf out' end)");
  assert.match(await project.follow(11, 'GIT_GLOB_PATHSPECS=1 GIT_ICASE_PATHSPECS=1 runbook resume'), /conf has changed/);
});
