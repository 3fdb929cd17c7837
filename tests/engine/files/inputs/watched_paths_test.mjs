// Reads count wherever the file lies in the checkout, and under the name that it has then.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { checkout } from './checkout.mjs';

const step = (name, script) => `step('${name}', function() change [[${script}]] end)`;
const DEEP = 'mkdir -p db/sql/2; echo old >db/sql/2/up';
const READ_DEEP = { read: 'db/sql/2/up' };
const MANY = (count) => `seq -f src/%g/a ${count} | xargs mkdir -p`;
const LINK = 'ln -s "$OUTSIDE/env" .env';
const INCOMING = 'mkdir -p incoming/a; echo old >incoming/a/c';

async function failed(t, { before = ':', earlier = ':', read, steps = step('use', `cat ${read} >out`) }) {
  const project = await checkout(t, `${step('earlier', earlier)} ${steps} step('check', verify)`);
  project.env.OUTSIDE = `${project.root}.outside`;
  project.defer(() => project.sh('rm -r "$OUTSIDE"'));
  await project.sh(`mkdir "$OUTSIDE"; echo old | tee "$OUTSIDE/env" >"$OUTSIDE/other"; ${before}; sleep 0.03`);
  return project.failAndCorrect({});
}

describe('a correction stops the resume', { concurrency: 2 }, () => {
  for (const [name, situation] of Object.entries({
    'an untracked directory among 300': { ...READ_DEEP, before: `${DEEP}; ${MANY(300)}` },
    'an ignored directory among 300': { ...READ_DEEP, before: `${DEEP}; ${MANY(300)}; echo db >>.git/info/exclude` },
    'beside a directory of 6,000 files': { ...READ_DEEP, before: `${DEEP}; mkdir big; seq -f big/%g 6000 | xargs touch` },
    'among 1,100 directories without Git': { ...READ_DEEP, before: `${DEEP}; ${MANY(1100)}; rm -rf .git` },
    'among 1,100 directories that a step has created': { read: 'src/1100/a/b/up', earlier: `${MANY(1100)}; mkdir src/1100/a/b; echo old >src/1100/a/b/up` },
    'a link to a file outside': { before: LINK, read: '.env', change: 'echo new >"$OUTSIDE/env"' },
    'such a link that a step has created': { earlier: LINK, read: '.env' },
    'such a link whose target a step has replaced': { before: LINK, earlier: 'mv "$OUTSIDE/other" "$OUTSIDE/env"', read: '.env' },
    'such a link that gets another target': { before: LINK, read: '.env', change: 'cd "$OUTSIDE"; echo new >other; cd -; ln -sf "$OUTSIDE/other" .env' },
    'a link to a directory outside': { before: 'ln -s "$OUTSIDE" shared', read: 'shared/env' },
    'a renamed directory': { before: INCOMING, earlier: 'mv incoming batch', read: 'batch/a/c' },
    'a directory that the same command has renamed twice': { before: INCOMING, read: 'batch/a/c', steps: step('use', 'mv incoming next; mv next batch; cat batch/a/c >out') },
    'a new directory in a renamed one': { before: INCOMING, earlier: 'mkdir incoming/b; echo old >incoming/b/c; mv incoming batch', read: 'batch/b/c' },
    'a directory that has left and returned': { before: INCOMING, earlier: 'mv incoming "$OUTSIDE"; mv "$OUTSIDE/incoming" batch', read: 'batch/a/c' },
    'a directory that has replaced a renamed one': { before: INCOMING, earlier: 'mv incoming batch; cp -r batch incoming', read: 'incoming/a/c' },
    'an untracked Python module that is cached': {
      before: 'mkdir -p tools/__pycache__; echo old | tee tools/util.py >tools/__pycache__/util.cpython-311.pyc',
      read: 'tools/util.py', steps: step('use', 'cat tools/__pycache__/util.cpython-311.pyc >out'),
    },
    'a tracked file of a command with keep': { read: 'conf', steps: "step('use', function() process.sh { 'sha1sum conf', keep = 'key' } end)" },
    'the same if it only reads': { read: 'conf', steps: "step('use', function() process.sh { 'sha1sum conf', keep = 'key', reads = true } change ':' end)" },
  })) {
    test(name, async (t) => {
      const project = await failed(t, situation);
      await project.sh(situation.change ?? `echo new >${situation.read}`);
      const report = await project.exits(11, 'resume');
      assert.ok(report.includes(`${situation.read} has changed since it was read while "use" ran`), report);
      await project.exits(0, 'resume', '--reuse', 'use');
    });
  }
});

describe('a resume continues', { concurrency: 2 }, () => {
  for (const [name, situation] of Object.entries({
    'an unchanged target': { before: LINK, read: '.env', change: 'touch "$OUTSIDE/env"' },
    'a target that no step has read': { before: LINK, read: 'conf', change: 'echo new >"$OUTSIDE/env"' },
    'a target that a step has only written': { before: LINK, earlier: 'echo more >>.env', read: 'conf', change: 'echo new >"$OUTSIDE/env"' },
    'a target that a later step has changed': { before: LINK, steps: `${step('use', 'cat .env')} ${step('edit', 'echo own >.env')}`, change: ':' },
    'a new file under the former name of a directory': {
      before: INCOMING, earlier: 'mv incoming batch; mkdir -p incoming/a; echo next >incoming/a/c', read: 'batch/a/c', change: 'echo new >incoming/a/c',
    },
  })) {
    test(name, async (t) => {
      const project = await failed(t, situation);
      await project.sh(situation.change);
      await project.exits(0, 'resume');
    });
  }
});
