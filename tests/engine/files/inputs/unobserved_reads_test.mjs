// A step whose reads were not observed may have read any file that Git does not ignore.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { CHECKOUTS, testIn } from '../../../support/resume_place.mjs';
import { checkout, COMMIT } from './checkout.mjs';
import { InputProject } from './project.mjs';

const FILES = { conf: 'old', 'README.md': 'old' };
const COPY = "step('copy', function() change 'cat conf >out' end) step('check', verify)";
const FLOOD = 'kill -STOP $PPID; for i in $(seq $(cat /proc/sys/fs/inotify/max_queued_events)); do : <r.lua; : <.gitignore; done; cat conf >out; kill -CONT $PPID';
const OVERFLOW = `step('copy', function() change '${FLOOD}' end) step('check', verify)`;

async function changedAfterOverflow(t, change, steps = OVERFLOW) {
  const project = await checkout(t, steps, FILES);
  await project.sh('echo old | tee draft >.env; sleep 0.03');
  await project.failAndCorrect({});
  await project.sh(`sleep 0.03; ${change}`);
  return project;
}

describe('after an overflow of the queue', { concurrency: 2 }, () => {
  testIn(CHECKOUTS, 'a correction stops the resume, and a rerun applies it', async (t) => {
    const project = await changedAfterOverflow(t, `printf new >conf; ${COMMIT} -a`);
    assert.match(await project.exits(11, 'resume'), /conf has changed since "copy" ran, whose reads were not observed because the inotify queue overflowed/);
    await project.exits(0, 'resume', '--rerun', 'copy');
    assert.equal(project.read('out'), 'new');
  });

  for (const [change, finding] of [['echo new >draft', /draft has changed/], ['rm draft', /draft was deleted/], ['mkdir sql; touch sql/2', /sql\/2 has changed/]]) {
    test(`so does an untracked file: ${change}`, async (t) => {
      const project = await changedAfterOverflow(t, change);
      assert.match(await project.exits(11, 'resume'), finding);
      await project.exits(0, 'resume', '--reuse', 'copy');
    });
  }

  test('so does a correction after a finished call of the failed step', async (t) => {
    const project = await changedAfterOverflow(t, 'printf new >conf', `step('copy', function() process.sh '${FLOOD}' verify() end)`);
    assert.match(await project.exits(11, 'resume'), /conf has changed/);
  });

  test('ignored and incidental files do not', async (t) => {
    const project = await changedAfterOverflow(t, 'echo new | tee .env a.log .conf.swp >README.md');
    assert.doesNotMatch(await project.exits(0, 'resume'), /observed|could not see/);
  });

  test('later steps are observed again', async (t) => {
    const project = await changedAfterOverflow(t, 'printf new >conf', `step('flood', function() change '${FLOOD}' end) step('idle', function() change ':' end) ${COPY}`);
    const report = await project.exits(11, 'resume');
    assert.match(report, /it was read while "copy" ran/);
    assert.doesNotMatch(report, /"idle" ran/);
  });
});

// The limits belong to the user namespace, so that other tests keep theirs.
for (const [limit, cause, create] of [
  ['instances', /inotify is not available/, checkout],
  ['watches', /too few watches/, checkout],
  ['instances', /inotify is not available/, (...parts) => new InputProject(...parts)],
]) {
  test(`without inotify ${limit}${create === checkout ? '' : ' and Git'}, a correction stops the resume`, async (t) => {
    const project = await create(t, COPY, FILES);
    const limited = (command) => project.start('unshare', '--map-root-user', 'sh', '-ec', `echo 0 >/proc/sys/user/max_inotify_${limit}; ${command}`).ended;
    if ((await limited(':')).code !== 0) return t.diagnostic('this machine has no user namespaces');
    assert.equal((await limited('runbook run r.lua')).code, 1);
    await project.follow(1, 'runbook resume');
    project.write('conf', 'new');
    const report = await project.exits(11, 'resume');
    assert.match(report, /conf has changed since "copy" ran/);
    assert.match(report, cause);
  });
}

test('above 10,000 directories, a correction stops the resume', async (t) => {
  const project = await checkout(t, "step('copy', function() change 'cat a/b/conf >out' end) step('check', verify)", { 'a/b/conf': 'old' });
  await project.sh('seq 10001 | xargs mkdir');
  await project.failAndCorrect({ 'a/b/conf': 'new' });
  assert.match(await project.exits(11, 'resume'), /a\/b\/conf has changed since "copy" ran.*more than 10,000 directories/);
});
