// What a resume notices about files that Git, or their entries in its index, show as unmodified.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { checkout, COMMIT } from './inputs/checkout.mjs';

const FILES = { conf: 'locked\n', other: 'text\n', 'site/a/page': 'a\n', 'site/b/page': 'b\n', 'unused/page': 'c\n' };
const AGAIN = 'rm conf; git checkout -q conf';
const CRLF = `git config core.autocrlf true; ${AGAIN}`;
const FILTER = `echo 'conf filter=key' >.git/info/attributes; git config filter.key.smudge 'sed s/^/un/'; git config filter.key.clean 'sed s/^un//'; ${AGAIN}`;
const SPARSE = 'git sparse-checkout set --cone site/a';
const SUBMODULE = 'git -c protocol.file.allow=always submodule -q';
const EMPTY_SUBMODULE = `git init -q bin/lib; (cd bin/lib; echo l >file; git add file; ${COMMIT})
  ${SUBMODULE} add "$PWD/bin/lib" site/lib; ${COMMIT}; ${SUBMODULE} deinit --all`;
const LARGE = `for i in $(seq 210); do mkdir -p more/$i; echo >more/$i/file; done; git add more; ${COMMIT}`;
const PACK = 'tar c site | tar t';

async function changed(t, { before = ':', command = 'cat conf', change }) {
  const project = await checkout(t, `step('pack', function() change '${command} >out' end) step('check', function() change ':' verify() end)`, FILES);
  await project.sh(`${before}; sleep 0.03`);
  await project.failAndCorrect({});
  await project.sh(`sleep 0.02; ${change}`);
  return project;
}

describe('a resume stops, and the rerun has the new content', { concurrency: 2 }, () => {
  const CASES = {
    'a filter, as of LFS or git-crypt': { change: FILTER, result: /^unlocked/ },
    'a filter and an unrelated commit': { change: `${FILTER}; touch added; git add added; ${COMMIT}`, result: /^unlocked/ },
    'line endings': { before: CRLF, change: `git config core.autocrlf input; ${AGAIN}`, result: /^locked\n/ },
    'a wider sparse checkout': { before: SPARSE, command: PACK, change: 'git sparse-checkout add site/b', result: /site\/b\/page/ },
    'a new submodule': { before: EMPTY_SUBMODULE, command: PACK, change: `${SUBMODULE} update --init`, result: /site\/lib\/file/ },
    'a new submodule of a large checkout': { before: `${LARGE}; ${EMPTY_SUBMODULE}`, command: PACK, change: `${SUBMODULE} update --init`, result: /site\/lib\/file/ },
    'an edit that keeps the size': { change: 'echo LOCKED >conf', result: /LOCKED/ },
    'an edit that Git is told to ignore': { before: 'git update-index --assume-unchanged conf', change: 'echo LOCKED >conf', result: /LOCKED/ },
  };
  for (const [name, options] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await changed(t, options);
      assert.doesNotMatch(await project.exits(11, 'resume'), /does not track/);
      await project.applyChange(await project.exits(11, 'resume'));
      assert.match(project.read('out'), options.result);
    });
  }
});

describe('a resume asks nothing', { concurrency: 2 }, () => {
  const CASES = {
    'a filtered file was checked out again': { before: FILTER, change: AGAIN },
    'a file with other line endings was touched': { before: CRLF, change: 'touch conf' },
    'no step used the filtered file': { command: 'cat other', change: FILTER },
    'the step itself changed the line endings': { command: `${CRLF}; cat conf`, change: ':' },
    'the sparse checkout grew elsewhere': { before: SPARSE, command: PACK, change: 'git sparse-checkout add unused' },
    'the checkout became sparse': { command: PACK, change: SPARSE },
    'no step looked into the new submodule': { before: EMPTY_SUBMODULE, command: 'ls site', change: `${SUBMODULE} update --init` },
    'the earlier line endings were restored': { change: `${CRLF}; runbook resume || git config core.autocrlf false; ${AGAIN}` },
  };
  for (const [name, options] of Object.entries(CASES)) {
    test(name, async (t) => assert.doesNotMatch(await (await changed(t, options)).exits(0, 'resume'), /has changed since/));
  }

  test('another clone has other line endings', async (t) => {
    const project = await changed(t, { change: 'git clone -q . bin/clone; mv .runbook out online bin/clone' });
    await project.follow(0, `cd bin/clone; ${CRLF}; runbook resume`);
  });
});

test('the checks of a resume share one listing of the index and one of the commit', async (t) => {
  const project = await changed(t, { before: LARGE, change: 'rm online; echo longer >other' });
  project.install('git', `echo "$3" >>git.log; exec '${(await project.sh('command -v git')).trim()}' "$@"`);
  await project.exits(1, 'resume');
  assert.deepEqual(project.read('git.log').trim().split('\n').sort(), ['ls-files', 'ls-tree', 'status', 'status']);
});

test('a file that a step adds to the index is a source', async (t) => {
  const project = await changed(t, { before: 'echo old >added', command: 'git add added; sleep 0.03; cat added', change: 'echo new >added' });
  assert.match(await project.exits(11, 'resume'), /added has changed since it was read while "pack" ran/);
});
