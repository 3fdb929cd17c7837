// Another checkout continues a run only at the run's commit, and with the work that exists nowhere else.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { APPLY, APPROVE, CiJobs, COMMIT, SET_IMAGE } from '../cli/ci_jobs.mjs';

const AUTHOR = { GIT_AUTHOR_NAME: 'a', GIT_AUTHOR_EMAIL: 'a@example.com', GIT_COMMITTER_NAME: 'a', GIT_COMMITTER_EMAIL: 'a@example.com' };
const ORIGIN = 'git symbolic-ref HEAD refs/heads/main; git config receive.denyCurrentBranch ignore';
const SHALLOW = 'rm -rf work; git clone -q --depth 1 --no-tags file://$PWD/origin work';
const EXPERIMENT = `git switch -qc experiment; echo shop:0 >app.yaml; ${COMMIT}`;

function create(t, recipe, { setup = ':', env = {} } = {}) {
  return CiJobs.create(t, recipe, { setup: `${ORIGIN}; ${setup}`, env: { ...AUTHOR, ...env } });
}

/** Runs the script `before` in one job, which stops at a gate. The script `after` follows the gate. */
async function gated(t, before, after, options) {
  const ci = await create(t, `shell('prepare', [[${before}]])\ngate 'go'\nshell('release', [[${after}]])`, options);
  await ci.job(10, 'run', 'r.lua');
  return ci;
}

/** Types the command that the first group of `pattern` finds in the output. */
function type(ci, output, pattern) {
  assert.match(output, pattern);
  return ci.sh(`cd ${ci.directory}; runbook() { '${ci.program}' "$@"; }; ${pattern.exec(output)[1]}`);
}
const FIRST_ANSWER = /Next:.*?[.:] (git .*?) (Run the remaining|Or run|Or continue|Continue) /;

async function warnings(ci) {
  return (JSON.parse(await ci.here(0, 'status', '-o', 'json')).warnings ?? []).map(({ kind }) => kind);
}

test('another branch is not deployed under the old approval', async (t) => {
  const ci = await gated(t, ':', 'cat app.yaml >>$DONE');
  await ci.clone(EXPERIMENT);
  assert.match(await ci.here(0, 'resume', '--dry-run'), /would stop with RB1235/);
  await type(ci, await ci.here(12, ...APPROVE), /RB1235.*\. (git switch main && .*?) Or run/);
  assert.deepEqual(ci.done(), ['shop:1']);
  assert.deepEqual(await warnings(ci), []);
});

test('a shallow clone of a newer commit is told to fetch the commit of the run', async (t) => {
  const ci = await gated(t, ':', 'cat app.yaml >>$DONE');
  await ci.sh(`(cd origin; echo shop:0 >app.yaml; ${COMMIT}); ${SHALLOW}`);
  await type(ci, await ci.here(12, ...APPROVE), FIRST_ANSWER);
  assert.deepEqual(ci.done(), ['shop:1']);
});

for (const [name, isElsewhere] of [["the run's own directory", false], ['another checkout', true]]) {
  test(`another branch needs --accept-changes, which status keeps: ${name}`, async (t) => {
    const ci = await gated(t, ':', 'cat app.yaml >>$DONE');
    await (isElsewhere ? ci.clone(EXPERIMENT) : ci.sh(`cd work; ${EXPERIMENT}`));
    assert.match(await ci.here(12, ...APPROVE), /RB1235.* on the branch experiment/);
    const output = await ci.here(10, ...APPROVE, '--accept-changes');
    assert.match(output, /Changed since this gate last asked: app\.yaml/);
    assert.match(output, /the Git commit was \w{12} and is now \w{12}/);
    assert.doesNotMatch(await ci.here(0, ...APPROVE), /warning/);
    assert.deepEqual(ci.done(), ['shop:0']);
    assert.deepEqual(await warnings(ci), ['changed_commit']);
  });
}

test("a colleague's uncommitted changes are not deployed under the old approval", async (t) => {
  const ci = await gated(t, 'echo 2 >>version', 'cat app.yaml version >>$DONE', { setup: 'echo 1 >version' });
  await ci.clone('echo shop:0 >app.yaml; echo 9 >version; touch untracked');
  const output = await ci.here(12, ...APPROVE);
  assert.match(output, /RB1235.* changes of app\.yaml Next/);
  await type(ci, output, FIRST_ANSWER);
  assert.deepEqual(ci.done(), ['shop:1', '1', '2']);
});

test('a file that every job modifies before it starts runbook passes a gate with --reuse', async (t) => {
  const ci = await create(t, "gate 'go'", { setup: 'touch .npmrc' });
  await ci.clone('echo first >.npmrc');
  await ci.here(10, 'run', 'r.lua');
  await ci.clone('echo second >.npmrc');
  assert.match(await ci.here(10, ...APPROVE), /add --reuse for this gate[^]*last asked: \.npmrc/);
  await ci.clone('echo third >.npmrc');
  await ci.here(0, ...APPROVE, '--reuse', 'go');
});

test('another checkout in which git status fails stops the resume', async (t) => {
  const ci = await gated(t, ':', 'cat app.yaml >>$DONE');
  await ci.clone('echo shop:0 >app.yaml; git config status.showUntrackedFiles invalid');
  assert.match(await ci.here(12, ...APPROVE), /RB1235.*git status fails here.*--accept-changes/);
  assert.deepEqual(ci.done(), []);
  await ci.sh('cd work; git checkout -q app.yaml');
  await ci.here(0, ...APPROVE, '--accept-changes');
});

test("a reset of the run's own checkout that drops its commit stops the resume", async (t) => {
  for (const isAccepted of [false, true]) {
    const ci = await gated(t, 'git commit -q --allow-empty -m release', 'git log -1 --format=%s >$DONE');
    await ci.sh('cd work; git reset -q --hard HEAD~');
    const output = await ci.here(12, ...APPROVE);
    assert.match(output, /RB1225.*lacks the run's commit/);
    if (isAccepted) await ci.here(10, 'resume', '--accept-files');
    await (isAccepted ? ci.here(0, ...APPROVE) : type(ci, output, FIRST_ANSWER));
    assert.deepEqual(ci.done(), [isAccepted ? 'change' : 'release']);
  }
});

for (const [name, before, reset, lost] of [
  ['staged changes', 'echo 2 >>app.yaml; git add app.yaml', 'git reset -q', /lacks the run's staged changes of app\.yaml/],
  ['branch', 'git switch -qc bump', 'git switch -q main', /lacks the run's switch to the branch bump/],
]) {
  test(`the run's own checkout has lost its ${name}`, async (t) => {
    for (const isAccepted of [false, true]) {
      const ci = await gated(t, before, '{ git branch --show-current; git diff --cached --name-only; } | xargs >$DONE');
      await ci.sh(`cd work; ${reset}`);
      const output = await ci.here(12, ...APPROVE);
      assert.match(output, lost);
      if (isAccepted) await ci.here(10, 'resume', '--accept-files');
      await (isAccepted ? ci.here(0, ...APPROVE) : type(ci, output, FIRST_ANSWER));
      assert.equal(ci.done()[0] === 'main', isAccepted);
    }
  });
}

for (const [name, before, fix] of [
  ['nothing', 'git switch -qc bump; echo 2 >>app.yaml; git add app.yaml', ':'],
  ['an amended commit', COMMIT, 'git commit -q --amend --allow-empty -m fix'],
  ['a commit of the staged changes', 'echo 2 >>app.yaml; git add app.yaml', 'git commit -qm fix'],
]) {
  test(`${name} is no reset of the run's own checkout`, async (t) => {
    const ci = await gated(t, before, ':');
    await ci.sh(`cd work; ${fix}`);
    await ci.here(10, 'resume', '--reuse', 'prepare');
    await ci.here(0, ...APPROVE);
  });
}

test("a checkout without the last session's uncommitted fix stops the resume", async (t) => {
  const ci = await gated(t, ':', 'cat app.yaml >>$DONE');
  ci.write('work/app.yaml', 'shop:2\n');
  await ci.here(10, 'resume');
  assert.match(await ci.job(12, ...APPROVE), /lacks its uncommitted changes of app\.yaml/);
  assert.deepEqual(ci.done(), []);
});

test("a step's edit is no missing fix in later jobs", async (t) => {
  const ci = await gated(t, 'echo shop:2 >app.yaml', 'cat app.yaml >>$DONE');
  await ci.here(10, 'resume');
  await ci.job(10, 'resume');
  await ci.here(10, 'resume');
  await ci.job(0, ...APPROVE, '--rerun', 'prepare');
  assert.deepEqual(ci.done(), ['shop:2']);
});

test('the suggested stash keeps a file that every job modifies', async (t) => {
  const ci = await create(t, "gate 'go'\nshell('release', 'cat app.yaml .npmrc >>$DONE')", { setup: 'touch .npmrc' });
  await ci.clone('echo registry >.npmrc');
  await ci.here(10, 'run', 'r.lua');
  await ci.clone('echo registry >.npmrc; git rm -q app.yaml');
  await type(ci, await ci.here(12, ...APPROVE), FIRST_ANSWER);
  assert.deepEqual(ci.done(), ['shop:1', 'registry']);
});

test("the suggested switch works while another worktree has the run's branch", async (t) => {
  const ci = await gated(t, ':', 'cat app.yaml >>$DONE');
  await ci.clone(`${EXPERIMENT}; git worktree add -q ../second main`);
  await type(ci, await ci.here(12, ...APPROVE), FIRST_ANSWER);
  assert.deepEqual(ci.done(), ['shop:1']);
});

test("another branch at the run's commit stops, and the printed command returns to the run's branch", async (t) => {
  const ci = await gated(t, ':', 'git branch --show-current >$DONE');
  await ci.clone('git switch -qc feature');
  const output = await ci.here(12, ...APPROVE);
  assert.match(output, /last ran on the branch main, but this checkout is on the branch feature/);
  await type(ci, output, FIRST_ANSWER);
  assert.deepEqual(ci.done(), ['main']);
});

test("without the run's unpushed commit, another branch is led to the commit before it", async (t) => {
  const ci = await gated(t, COMMIT, ':');
  await ci.clone(EXPERIMENT);
  await type(ci, await ci.here(12, ...APPROVE), /(git switch main) &&/);
  assert.match(await ci.here(12, ...APPROVE), /RB1225.*--rerun prepare/);
});

test('after a committed fix, a checkout without the fix stops, but can cancel and undo', async (t) => {
  const ci = await create(t, `shell('a', ':', { undo = function() sh 'echo undone >$DONE' end })\ngate 'go' ${APPLY}`);
  await ci.job(10, 'run', 'r.lua');
  await ci.sh(`cd work; ${COMMIT}`);
  await ci.here(10, 'resume');
  assert.match(await ci.job(12, ...APPROVE), /RB1235/);
  await ci.here(0, 'cancel', '@last');
  await ci.clone(EXPERIMENT);
  await ci.here(0, 'undo', '@last', '--yes');
  assert.deepEqual(ci.done(), ['undone']);
});

test("the run's own pushed commit is its commit, also after a kill", async (t) => {
  const ci = await create(t, `shell('bump', '${COMMIT}; git push -q')
    step('crash', function() sh { 'test -e $DONE || { touch $DONE; kill -9 $PPID; }', idempotent = true } end)`);
  await ci.job(null, 'run', 'r.lua', '--once-for', '1');
  await ci.sh('flock store/runs/*/children.lock true');
  await ci.job(0, 'run', 'r.lua', '--once-for', '1');
  assert.deepEqual(await warnings(ci), []);
});

for (const [branch, script] of [['main', ':'], ['bump', 'git switch -qc bump']]) {
  test(`the printed command fetches the run's pushed commit and tag on ${branch}`, async (t) => {
    const ci = await create(t, `shell('bump', '${script}; ${COMMIT}; git tag v2; git push -q origin HEAD v2')
      gate 'go' shell('look', 'git branch --show-current >$DONE; git describe --tags >>$DONE')`);
    await ci.sh(`${SHALLOW}; mv work second`);
    await ci.job(10, 'run', 'r.lua');
    await ci.sh('rm -rf work; mv second work');
    await type(ci, await ci.here(12, ...APPROVE), FIRST_ANSWER);
    assert.deepEqual(ci.done(), [branch, 'v2']);
  });
}

test('a command that committed and then failed runs again at the first commit', async (t) => {
  const ci = await create(t, `shell('bump', '${COMMIT}; test -e $OUTSIDE/up')`);
  await ci.job(1, 'run', 'r.lua');
  ci.write('up', '');
  await ci.job(0, 'resume', '--repeat', 'bump');
  assert.deepEqual(await warnings(ci), []);
});

const PUBLISH = 'git commit -qm v2; git push -q origin HEAD; git branch --show-current >>$DONE; git grep "" HEAD -- "*.yaml" >>$DONE';
const OLD_TAG = `${COMMIT}; git tag v1; echo shop:5 >app.yaml`;
const UNSAVED = {
  'a new branch': ['git switch -qc bump; echo 2 >>app.yaml', `git add -u; ${PUBLISH}`, ['bump', 'HEAD:app.yaml:shop:1', 'HEAD:app.yaml:2']],
  'a staged edit': ['echo 2 >>app.yaml; git add app.yaml', `date >log; git add log; ${PUBLISH}`, ['main', 'HEAD:app.yaml:shop:1', 'HEAD:app.yaml:2']],
  'a staged rename': ['git mv app.yaml "my app.yaml"', `date >log; git add log; ${PUBLISH}`, ['main', 'HEAD:my app.yaml:shop:1']],
  'an older tag': ['git checkout -q v1', 'git describe --tags >>$DONE', ['v1'], OLD_TAG],
};
for (const [name, [before, after, expected, setup]] of Object.entries(UNSAVED)) {
  for (const [answer, pattern] of [['the Git command', FIRST_ANSWER], ['--rerun', /payments; repeats .*?\. (.*? --rerun prepare.*?) Or continue/]]) {
    test(`${name} stops the second job, and ${answer} ends like one job`, async (t) => {
      const ci = await gated(t, before, after, { setup });
      assert.match(await ci.job(12, ...APPROVE), /RB1225/);
      await ci.sh('cd work; git diff --cached --quiet && test $(git branch --show-current) = main');
      await type(ci, await ci.here(12, ...APPROVE), pattern);
      assert.deepEqual(ci.done(), expected);
    });
  }
}

test('staging a later version than the run did is not accepted', async (t) => {
  const ci = await gated(t, 'echo 2 >>app.yaml; git add app.yaml; echo local >>app.yaml', PUBLISH);
  await ci.job(12, ...APPROVE);
  await ci.sh('cd work; git add app.yaml');
  assert.match(await ci.here(12, ...APPROVE), /another version is staged here/);
});

test('a branch that the run has advanced must not be outdated', async (t) => {
  const ci = await gated(t, 'git branch -f stable HEAD', 'git show stable:app.yaml >>$DONE', { setup: OLD_TAG });
  await ci.clone('git branch stable v1');
  await type(ci, await ci.here(12, ...APPROVE), FIRST_ANSWER);
  assert.deepEqual(ci.done(), ['shop:5']);
});

const HARMLESS = {
  'staged and unstaged again': ['echo 2 >>app.yaml; git add -u', 'git reset -q'],
  'staged, committed and pushed': ['echo 2 >>app.yaml; git add -u', 'git commit -qm v2 app.yaml; git push -q'],
  'switched and returned': ['git switch -qc scratch', 'git switch -q main'],
  'detached at the same commit': ['git switch -q --detach', ':'],
  'a refreshed index and packed refs': ['touch app.yaml; git status; git add -u', 'git gc -q'],
};
for (const [name, [first, second]] of Object.entries(HARMLESS)) {
  test(`no stop or warning: ${name}`, async (t) => {
    const ci = await create(t, `shell('first', '${first}')\nshell('second', '${second}')\ngate 'go'`);
    await ci.clone('git tag mine; touch notes; git add notes'); // the operator's work is not the run's
    await ci.here(10, 'run', 'r.lua');
    await ci.clone('git switch -q --detach');
    await ci.here(0, ...APPROVE);
    assert.deepEqual(await warnings(ci), []);
  });
}

const FETCHES = [
  ['git fetch -q --tags --unshallow', 0, /warning: .* the fetched tags v1, v2.* the fetched history/],
  ['git fetch -q origin old:previous', 0, /warning: .* branch previous/],
  ['git fetch -q --tags; git tag v3', 12, /lacks the run's tag v3 /],
  ['git tag v9; git gc -q', 12, /lacks the run's tag v9 /],
  ['git fetch -q origin old; git reset -q --hard FETCH_HEAD', 12, /lacks the run's commit/],
];
for (const [script, code, message] of FETCHES) {
  test(`a shallow clone exits with ${code} after: ${script}`, async (t) => {
    const ci = await create(t, `shell('history', '${script}') gate 'go'`, { setup: `${OLD_TAG}; git branch old` });
    await ci.sh(`git -C origin tag -am v2 v2; ${SHALLOW}`);
    await ci.here(10, 'run', 'r.lua');
    await ci.sh(SHALLOW);
    assert.match(await ci.here(code, ...APPROVE), message);
  });
}

for (const [edit, code] of [['echo patched >>lib/a', 12], [':', 0]]) {
  test(`a submodule that a step initializes is compared: ${edit}`, async (t) => {
    const submodule = 'git -c protocol.file.allow=always submodule -q';
    const ci = await gated(t, `${submodule} update --init; ${edit}`, ':',
      { setup: `git init -q ../lib; (cd ../lib; echo a >a; ${COMMIT}); ${submodule} add $OUTSIDE/lib lib` });
    await ci.clone(`${submodule} update --init`);
    assert.equal(/lacks the run's edits of lib\/a/.test(await ci.here(code, ...APPROVE)), code !== 0);
  });
}

test('the last lines name restored files and secrets, and their command cleans the checkout', async (t) => {
  const ci = await create(t, `local token = secret('token', { env = 'TOKEN' }) ${SET_IMAGE}
    step('configure', function() sh { 'sed -i s/X/$V/ app.ini; echo 1 >"new file"; rm gone', env = { V = token } } end)
    gate 'go'`, { setup: 'echo token=X >app.ini; touch gone mine; echo .runbook >.gitignore', env: { TOKEN: 'ci-marker-1' } });
  assert.doesNotMatch(await ci.job(10, 'run', 'r.lua'), /restored/);
  Object.assign(ci.env, { CI: '', TOKEN: 'personal-1' });
  await ci.clone('echo draft >mine');
  assert.match(await ci.here(10, 'resume', '--may-change', 'token', '--accept-changes'), /do not commit app\.ini,.* after the run has ended: /);
  const output = await ci.here(0, ...APPROVE);
  assert.match(output, /restored edits of app\.ini, app\.yaml, gone, new file note: do not commit app\.ini, where/);
  assert.equal(ci.read('work/app.ini'), 'token=ci-marker-1\n');
  await type(ci, output, /to discard the edits: (.*)$/);
  await ci.sh('cd work; git status --short >$DONE');
  assert.equal(ci.read('done'), ' M mine\n');
});

test('no command is offered that would discard an edit from before the run', async (t) => {
  const ci = await create(t, `${SET_IMAGE} gate 'go'`);
  await ci.clone('echo mine >>app.yaml');
  await ci.here(10, 'run', 'r.lua');
  await ci.clone('echo mine >>app.yaml');
  const output = await ci.here(0, ...APPROVE);
  assert.match(output, /keeps the restored edits of app\.yaml/);
  assert.doesNotMatch(output, /git restore/);
});

for (const [write, remove] of [["sh 'echo new >new.txt'", "sh 'rm new.txt'"], ["fs.write('new.txt', 'new\\n')", "fs.remove 'new.txt'"]]) {
  test(`a rewind that needs a deleted file offers its writer: ${remove}`, async (t) => {
    const ci = await create(t, `step('write', function() ${write} end)\nshell('publish', 'cat *.txt >$DONE')
      step('clean', function() if fs.exists 'new.txt' then ${remove} end end)\ngate 'go'`, { setup: 'echo old >old.txt' });
    await ci.job(10, 'run', 'r.lua');
    assert.doesNotMatch(await ci.job(10, 'resume'), /lacks/);
    await ci.job(0, 'rewind', '@last', '--to', 'publish', '--yes');
    assert.match(await ci.job(12, 'resume'), /lacks new\.txt: .* --rerun write/);
    await ci.here(0, ...APPROVE, '--rerun', 'write');
    assert.deepEqual(ci.done(), ['new', 'old']);
  });
}

for (const [name, change, isDropped] of [
  ["a reset to a colleague's commit", 'git reset -q --hard origin/main', true],
  ["a rebase onto a colleague's commit", 'git rebase -q origin/main', false],
  ['an amendment', 'echo x >fix; git add fix; git commit -q --amend -m fix', false],
]) {
  test(`${name} ${isDropped ? 'drops' : 'keeps'} the run's commit`, async (t) => {
    const ci = await create(t, `step('release', function() require('git').commit { message = 'release', files = { 'app.yaml' } } end)
      step('check', function() sh { 'test -e $OUTSIDE/up', reads = true } end) ${APPLY}`);
    await ci.clone('echo shop:2 >app.yaml');
    await ci.here(1, 'run', 'r.lua');
    await ci.sh(`touch up; cd origin; echo x >notes; ${COMMIT}; cd ../work; git fetch -q; ${change}`);
    const output = await ci.here(isDropped ? 12 : 0, 'resume');
    if (isDropped) await type(ci, output, FIRST_ANSWER);
    assert.deepEqual(ci.done(), ['shop:2']);
  });
}

test("the run's own checkout has lost the staged changes of an earlier session", async (t) => {
  const ci = await gated(t, 'echo 2 >>app.yaml; git add app.yaml', 'git diff --cached --name-only >$DONE');
  await ci.here(10, 'resume');
  await ci.here(10, 'resume');
  await ci.sh('git -C work reset -q');
  await type(ci, await ci.here(12, ...APPROVE), FIRST_ANSWER);
  assert.deepEqual(ci.done(), ['app.yaml']);
});
