// A step that --rerun repeats rewrites a file that a later, finished step has read.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { applying, keeping } from '../../support/advice.mjs';
import { StopProject } from './cases.mjs';

const change = (name, script) => `step('${name}', function() process.sh { '${script}', idempotent = true } end)`;
const BUILD = change('build', 'echo "$VERSION" >artifact');
const IMAGE = change('image', 'cp artifact image');
const DEPLOY = change('deploy', 'test -e online && cp image live');

/** Fails at `deploy` with version 1, and selects the version of the next build. */
async function failed(t, steps, version) {
  const project = new StopProject(t);
  project.env.VERSION = '1';
  await project.fails(steps.join('\n'));
  project.env.VERSION = version;
  return project;
}

test('the run stops before the old image is deployed, and both answers continue it', async (t) => {
  for (const [answer, expected] of [[applying, '2\n'], [keeping, '1\n']]) {
    const project = await failed(t, [BUILD, IMAGE, DEPLOY], '2');
    assert.match(await project.exits(11, 'resume', '--rerun', 'build'), /artifact has changed since it was read while "image" ran/);
    const output = await project.exits(11, 'resume');
    assert.equal(project.exists('live'), false);
    await project.exits(0, ...answer(output).split(' ').slice(1));
    assert.equal(project.read('live'), expected);
  }
});

for (const [name, steps, version, flags] of [
  ['the content is the same', [BUILD, IMAGE, DEPLOY], '1', []],
  ['the reader is repeated too', [BUILD, IMAGE, DEPLOY], '2', ['--rerun', 'image']],
  ['--reuse names the reader', [BUILD, IMAGE, DEPLOY], '2', ['--reuse', 'image']],
  ['the kept step has not read the file', [BUILD, change('image', 'touch image'), DEPLOY], '2', []],
  ['only an earlier step has read the file', [change('old', 'touch artifact; cp artifact old'), BUILD, change('image', 'touch image'), DEPLOY], '2', []],
]) {
  test(`nothing is asked if ${name}`, async (t) => {
    await (await failed(t, steps, version)).exits(0, 'resume', '--rerun', 'build', ...flags);
  });
}

for (const [version, code] of [['2', 11], ['1', 0]]) {
  test(`the files are also compared if no step remains: version ${version}`, async (t) => {
    const project = new StopProject(t);
    project.env.VERSION = '1';
    project.recipe([BUILD, IMAGE].join('\n'));
    await project.exits(0, 'run', 'r.lua');
    project.env.VERSION = version;
    const output = await project.exits(code, 'resume', '@last', '--rerun', 'build');
    if (code !== 0) await project.exits(0, ...applying(output).split(' ').slice(1));
    assert.equal(project.read('image'), `${version}\n`);
  });
}
