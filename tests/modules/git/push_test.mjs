// git.push with several refs, and in later attempts; git.commit without changes.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

/** Pushes `refs` from a branch "release", tagged v1, that has diverged from the remote's main. */
async function push(t, refs, preparation = ':') {
  const project = new Project(t);
  await project.sh(`git init -q --bare -b main origin.git; git init -q -b main; git remote add origin "$PWD/origin.git"
    commit() { git -c user.name=Ada -c user.email=ada@example.com commit -q --allow-empty -m $1; }
    commit base; commit theirs; git push -q origin main; git switch -qc release HEAD~; commit ours; git tag v1; ${preparation}`);
  project.write('r.lua', `step('push', function() require('git').push { ${refs} } end)`);
  const result = await project.runbook('run', 'r.lua');
  return { ...result, tags: await project.sh('git -C origin.git tag') };
}

test('a rejected branch is named, and keeps the tag unpublished', async (t) => {
  const { code, tags, output } = await push(t, "'release', 'v1', 'HEAD:main'");
  assert.deepEqual([code, tags], [1, ''], output);
  assert.match(output.replace(/\s+/g, ' '), /\(rejected: main\).*pull --rebase origin main; move any unpublished tag/);
});

test('a branch that is behind the remote is rejected, and keeps the tag unpublished', async (t) => {
  const { code, tags, output } = await push(t, "'HEAD~:main', 'v1'");
  assert.deepEqual([code, tags], [1, ''], output);
  assert.match(output.replace(/\s+/g, ' '), /HEAD~:main was rejected, because origin has a later commit/);
});

test('a branch that the remote already has is no failure', async (t) => {
  const { code, tags, output } = await push(t, "'main', 'v1'");
  assert.deepEqual([code, tags], [0, 'v1'], output);
});

test('a remote without atomic pushes gets an ordinary one', async (t) => {
  const { code, tags, output } = await push(t, "'release', 'v1'", 'git -C origin.git config receive.advertiseAtomic false');
  assert.deepEqual([code, tags], [0, 'v1'], output);
});

for (const [obstacle, command] of [
  ['a pre-push hook', 'ln -s /bin/false .git/hooks/pre-push'],
  ['a disabled push URL', 'git remote set-url --push origin DISABLED'],
]) {
  test(`${obstacle} fails the push, even if the remote has the commit`, async (t) => {
    const { code, output } = await push(t, "'main'", command);
    assert.equal(code, 1, output);
  });
}

test('an unreachable second push URL fails the push', async (t) => {
  const { code, output } = await push(t, "'release'", 'for url in origin absent; do git remote set-url --add --push origin $url.git; done');
  assert.equal(code, 1, output);
});

/** A recipe with one step, in a repository with three commits. Only the push URL of its remote exists. */
async function withStep(t, code) {
  const project = new Project(t);
  await project.sh(`git init -q --bare -b main origin.git; git init -q -b main
    git remote add origin absent.git; git remote set-url --push origin "$PWD/origin.git"
    for name in 1 2 3; do git -c user.name=Ada -c user.email=ada@example.com commit -q --allow-empty -m $name; done
    git push -q origin HEAD~2:refs/heads/main`);
  project.write('r.lua', `local git = require 'git'\nstep('push', function() ${code} end)`);
  return project;
}

test('a resume does not turn a rejected push into a success', async (t) => {
  const project = await withStep(t, `git.push { 'HEAD~:main' }`);
  await project.sh('git push -q origin main');
  assert.match(await project.exits(1, 'run', 'r.lua'), /was rejected.*non-fast-forward/s);
  assert.match(await project.exits(1, 'resume'), /was rejected/);
});

test('a push of an earlier attempt stays done after others have pushed', async (t) => {
  const project = await withStep(t, `git.push { 'HEAD~:main' } require('fs').read 'ready'`);
  await project.exits(1, 'run', 'r.lua');
  await project.sh('git push -q origin main; touch ready');
  assert.doesNotMatch(await project.exits(0, 'resume'), /warning/);
});

test('the same push is rejected the second time, also after a resume', async (t) => {
  const project = await withStep(t, `git.push { 'HEAD~:main' } git.push { 'main' } git.push { 'HEAD~:main' }`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /was rejected/);
  assert.match(await project.exits(1, 'resume', '--repeat', 'push'), /was rejected/);
});

test('the same push succeeds twice while the remote is unchanged', async (t) => {
  await (await withStep(t, 'git.push {} git.push {}')).exits(0, 'run', 'r.lua');
});

for (const [setting, refs] of [
  ['branch.release.remote', ''], ['branch.release.pushRemote', "'HEAD:new'"], ['remote.pushDefault', "'main'"],
  ['branch.release.remote', "'v1'"], ['branch.main.remote', "'main'"],
]) {
  test(`git.push { ${refs} } needs a remote if ${setting} selects another`, async (t) => {
    const { code, tags, output } = await push(t, refs, `git config ${setting} private`);
    assert.deepEqual([code, tags], [1, ''], output);
    assert.match(output.replace(/\s+/g, ' '), new RegExp(`${setting} is "private".*remote = "private"`));
  });
}

for (const [name, refs, preparation] of [
  ['a branch without an upstream', '', ':'],
  ['an explicit origin', "remote = 'origin'", 'git config branch.release.remote private'],
  ['a fork', '', 'git config branch.release.remote upstream; git config remote.pushDefault origin'],
  ['another branch than the private one', "'main'", 'git config branch.release.remote private'],
]) {
  test(`${name} is pushed to origin`, async (t) => {
    const { code, output } = await push(t, refs, preparation);
    assert.equal(code, 0, output);
  });
}

test('a commit without changes is not reported as interrupted', async (t) => {
  const project = new Project(t);
  project.write('r.lua', "step('commit', function() require('git').commit 'release' end)");
  await project.sh(`git init -q; git config user.name Ada; git config user.email ada@example.com
    echo '*' >.gitignore; git commit -q --allow-empty -m base`);
  const output = await project.exits(0, 'run', 'r.lua');
  assert.match(output, /nothing left for it to do/);
  assert.doesNotMatch(output, /interrupted|took effect/);
});
