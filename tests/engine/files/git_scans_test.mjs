// Another program runs `git status`, or opens a file, while a step's command is running.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { checkout, COMMIT } from './inputs/checkout.mjs';
import { status } from '../web/server.mjs';

const FILES = { README: 'old', 'src/page': 'old', Makefile: 'out: src/page\n\tcat src/page >out\n' };
const MAKE = "step('build', function() change 'make' end)";
const CHECK = "step('check', verify)";
const until = (file) => `until test -e ${file}; do sleep 0.01; done`;
const PAUSE = `touch paused.log; ${until('continued.log')}`;
const warnings = async (project) => ((await status(project)).warnings ?? []).map(({ kind }) => kind);

/** Fails a run in a built checkout. `editor` runs while a command is at PAUSE. */
async function failed(t, steps, { editor, before = ':' } = {}) {
  const project = await checkout(t, steps, FILES);
  // Git reads the files that are as new as its index.
  await project.sh(`${before}; git ls-files | xargs touch -d 2001-01-01; git status; make; touch -d 2002-01-01 out`);
  await Promise.all([project.failAndCorrect({}), editor && project.sh(`${until('paused.log')}; ${editor}; touch continued.log`)]);
  return project;
}

describe('git status causes no stop', { concurrency: 2 }, () => {
  const WAIT = `step('wait', function() change '${PAUSE}' end) ${CHECK}`;
  const CASES = {
    'in an editor': {},
    'in the command': { steps: `step('wait', function() change 'git status' end) ${CHECK}`, editor: '' },
    'for its own settings': { file: '.gitignore' },
    'if .git is a link to the repository': { before: 'git init -q --separate-git-dir .runbook-git; echo .runbook-git >>.gitignore' },
    'in a submodule': {
      before: `git init -q lib; (cd lib; touch -d 2001-01-01 a; git add a; ${COMMIT}); git add lib 2>&1; ${COMMIT}`,
      editor: 'git -C lib status', file: 'lib/a',
    },
    'if it began during the previous command': {
      // Git waits for this hook after it has read the index.
      editor: `git -c core.fsmonitor='touch continued.log; ${until('second.log')}; false' --no-optional-locks status; touch scanned.log`,
      steps: `step('first', function() change '${PAUSE}' end) step('wait', function() change 'touch second.log; ${until('scanned.log')}' end) ${CHECK}`,
    },
  };
  for (const [name, { steps = WAIT, editor = 'git status', file = 'README', before }] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await failed(t, steps, { editor, before });
      await project.sh(`echo more >>${file}`);
      assert.match(await project.exits(0, 'resume'), new RegExp(`warning: ${file} has changed, and "wait" may depend on it`));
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
      assert.match(await project.exits(11, 'resume'), /src\/page has changed since "(both\/)?build"/);
    });
  }
});

const DEPLOY = "step('deploy', function() change 'cp out live.log' end)";
const DOUBTS = {
  'ran git status during it': [`step('build', function() change 'make; ${PAUSE}' end) ${CHECK}`, 'git status'],
  'opened the file during the failed step': [`${MAKE} step('check', function() change '${PAUSE}' verify() end)`, 'cat src/page'],
};
for (const [name, [steps, editor]] of Object.entries(DOUBTS)) {
  describe(`a warm make, if an editor ${name}`, { concurrency: 2 }, () => {
    async function corrected(t) {
      const project = await failed(t, `${steps} ${DEPLOY}`, { editor });
      project.write('src/page', 'new');
      return project;
    }

    test('gets a lasting warning, whose command repairs the finished run', async (t) => {
      const project = await corrected(t);
      assert.match(await project.exits(0, 'resume', '--dry-run'), /src\/page has changed, and "build" may depend on it/);
      const output = await project.exits(0, 'resume');
      assert.deepEqual(await warnings(project), ['changed_command_input']);
      await project.follow(0, `${/its output:\s+(runbook resume .*)/.exec(output)[1]} --rerun deploy`);
      assert.equal(project.read('live.log'), 'new');
      assert.deepEqual(await warnings(project), []);
    });

    for (const answer of ['runbook resume --reuse build', 'git checkout src; runbook resume']) {
      test(`keeps no warning after: ${answer}`, async (t) => {
        const project = await corrected(t);
        assert.match(await project.follow(1, 'rm online; runbook resume'), /warning: src\/page/);
        await project.follow(0, `touch online; ${answer}`);
        assert.deepEqual(await warnings(project), []);
      });
    }
  });
}
