// Three documents and the files of editors count only for the steps that have opened them.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { checkout, COMMIT, corrected } from './checkout.mjs';

const FILES = { conf: 'old', 'README.md': 'old', TODO: 'old', 'docs/README.md': 'old' };
const command = (script) => `step('s', function() change '${script}' end)`;
const commit = (script) => `${script}; git add -A; ${COMMIT}`;
const LIST = command('ls . docs >out');
const ARCHIVE = command('git archive HEAD >out');
const VERSION = `local id = step('s', function() return process.sh({ 'git rev-parse HEAD', reads = true }).text end)
  step('write', function() fs.write('out', id) end)`;
const DOCUMENTS = 'echo new >README.md; rm TODO; touch CONTRIBUTING.en.rst';
const EDITOR_FILES = "cd docs; touch .a.swp .a.swo a~ '#a#' .DS_Store; ln -s user@host '.#a'";

describe('a resume continues', { concurrency: 2 }, () => {
  for (const [name, [steps, change]] of Object.entries({
    'documents in a listed directory': [LIST, DOCUMENTS],
    'editor files in a listed directory': [LIST, EDITOR_FILES],
    'editor files in the result of fs.list': ["step('s', function() fs.list 'docs' change ':' end)", EDITOR_FILES],
    'editor files in a copied directory': ["step('s', function() fs.copy('docs', 'out') end)", EDITOR_FILES],
    'a commit of documents after an archive': [ARCHIVE, commit(DOCUMENTS)],
    'a commit of documents after a commit ID': [VERSION, commit(DOCUMENTS)],
    "a commit of a document after the run's own commit": [command(commit('echo own >conf')), commit('touch CONTRIBUTING')],
  })) {
    test(name, async (t) => {
      await (await corrected(t, steps, change, FILES)).exits(0, 'resume');
    });
  }

  test('documents before and after an approval', async (t) => {
    const project = await checkout(t, "gate 'go' step('check', verify)", FILES);
    await project.exits(10, 'run', 'r.lua');
    await project.sh(commit(DOCUMENTS));
    await project.exits(1, 'resume', '--approve', 'go');
    await project.sh('echo newer >README.md; touch online');
    await project.exits(0, 'resume');
  });

  test("a commit of documents between sessions, before the run's own commit", async (t) => {
    const project = await corrected(t, `${ARCHIVE} step('first', verify) step('own', function() change '${commit('echo own >conf')}' end)
      step('last', function() assert(fs.exists 'done.log', 'offline') end)`, commit(DOCUMENTS), FILES);
    await project.exits(1, 'resume');
    await project.follow(0, 'touch done.log; runbook resume');
  });
});

describe('a resume stops', { concurrency: 2 }, () => {
  for (const [name, [steps, change, finding]] of Object.entries({
    'an opened document': [command('cp README.md out'), DOCUMENTS, /README\.md has changed/],
    'a document below the root': [LIST, 'echo new >docs/README.md', /docs\/README\.md has changed/],
    'a name that only starts like a document': [LIST, 'touch TODO_list.sql', /TODO_list\.sql is new/],
    'a commit of a document and a source': [ARCHIVE, commit(`${DOCUMENTS}; echo new >conf`), /HEAD moved/],
    'a source that is renamed to a document': [ARCHIVE, commit('git mv conf CONTRIBUTING'), /HEAD moved/],
    'a commit of a source, and then one of documents': [VERSION, `${commit('echo new >conf')}; ${commit(DOCUMENTS)}`, /in its result/],
    'a corrected commit message': [VERSION, `${COMMIT} --amend -m fixed`, /in its result/],
    'a tag before a commit of documents': [command('git tag v1'), commit(DOCUMENTS), /has tagged a commit as v1/],
  })) {
    test(name, async (t) => {
      assert.match(await (await corrected(t, steps, change, FILES)).exits(11, 'resume'), finding);
    });
  }
});
