// Another program runs `git status`, or opens a file, while a step's command is running.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { checkout, COMMIT } from './inputs/checkout.mjs';

const FILES = { README: 'old', 'src/page': 'old', Makefile: 'out: src/page\n\tcat src/page >out\n' };
const MAKE = "step('build', function() change 'make' end)";
const CHECK = "step('check', verify)";
const until = (file) => `until test -e ${file}; do sleep 0.01; done`;
const PAUSE = `touch paused.log; ${until('continued.log')}`;

/** Fails a run in a built checkout. `editor` runs while a command is at PAUSE. */
async function failed(t, steps, { editor, before = ':' } = {}) {
  const project = await checkout(t, steps, FILES);
  // Git reads the files that are as new as its index.
  await project.sh(`${before}; git ls-files | xargs touch -d 2001-01-01; git status; make; touch -d 2002-01-01 out`);
  await Promise.all([project.failAndCorrect({}), editor && project.sh(`${until('paused.log')}; ${editor}; touch continued.log`)]);
  return project;
}

describe('git status causes no stop for a file that only the failed step has read', { concurrency: 2 }, () => {
  const WAIT = `step('wait', function() change '${PAUSE}' end)`;
  const CASES = {
    'in an editor': {},
    'in the command': { steps: `step('wait', function() change 'git status' end)`, editor: '' },
    'if .git is a link to the repository': { before: 'git init -q --separate-git-dir .runbook-git; echo .runbook-git >>.gitignore' },
    'in a submodule': {
      before: `git init -q lib; (cd lib; touch -d 2001-01-01 a; git add a; ${COMMIT}); git add lib 2>&1; ${COMMIT}`,
      editor: 'git -C lib status', file: 'lib/a',
    },
    'if it began during the previous command': {
      // Git waits for this hook after it has read the index.
      editor: `git -c core.fsmonitor='touch continued.log; ${until('second.log')}; false' --no-optional-locks status; touch scanned.log`,
      steps: `step('first', function() change '${PAUSE}' end) step('wait', function() change 'touch second.log; ${until('scanned.log')}' end)`,
    },
  };
  for (const [name, { steps = WAIT, editor = 'git status', file = 'README', before }] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await failed(t, `${steps} step('check', function() change 'cat ${file}' verify() end)`, { editor, before });
      await project.sh(`echo more >>${file}`);
      assert.doesNotMatch(await project.exits(0, 'resume'), /warning/);
    });
  }
});

describe('a correction still stops the resume', { concurrency: 2 }, () => {
  const CASES = {
    'of a warm make': MAKE,
    'after git status in another step': `step('look', function() change 'git status' end) ${MAKE}`,
    'after git status in other commands of the step': "step('build', function() change 'git status' change 'make' change 'git status' end)",
    'of a command that runs git status and reads the file': "step('build', function() change 'git status; cat src/page' end)",
    'while another command starts': `parallel('both', { build = function() change 'make; ${PAUSE}' end,
      other = function() change '${until('paused.log')}' change 'touch continued.log' end })`,
  };
  for (const [name, steps] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await failed(t, `${steps} ${CHECK}`);
      project.write('src/page', 'new');
      assert.match(await project.exits(11, 'resume'), /src\/page has changed since .*"(both\/)?build"/);
    });
  }
});

const DEPLOY = "step('deploy', function() change 'cp out live.log' end)";
const DOUBTS = {
  'ran git status during it': [`step('build', function() change 'make; ${PAUSE}' end) ${CHECK}`, 'git status'],
  'opened the file during the failed step': [`${MAKE} step('check', function() change '${PAUSE}' verify() end)`, 'cat src/page'],
};
for (const [name, [steps, editor]] of Object.entries(DOUBTS)) {
  test(`a warm make is repeated for a correction, even if an editor ${name}`, async (t) => {
    const project = await failed(t, `${steps} ${DEPLOY}`, { editor });
    project.write('src/page', 'new');
    await project.applyChange(await project.exits(11, 'resume'));
    assert.equal(project.read('live.log'), 'new');
  });
}
