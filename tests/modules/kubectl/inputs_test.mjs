// Which files of a manifest directory a resume compares, with a fake kubectl.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { InputProject } from '../../engine/files/inputs/project.mjs';

const FILES = { 'app/a.yaml': 'kind: A', 'app/more/b.yaml': 'kind: B', 'shared.yaml': 'kind: C', 'app/README.md': '' };
const PATTERN = /app\/(\*\*\/)?\*\.\{json,yaml,yml\} has changed since "deploy"/;

async function applying(t, options = `'app'`, files = {}) {
  const project = new InputProject(t, `step('deploy', function() require('kubectl').apply { ${options}, context = 'test', namespace = 'shop' } end)
    step('verify', verify)`, { ...FILES, ...files });
  project.install('kubectl', `case "$*" in *version*) echo '{"clientVersion":{"gitVersion":"v1.34.3"}}' ;; esac`);
  await project.sh('ln -s ../shared.yaml app/c.yaml');
  return project;
}

async function resumeAfter(project, change, code) {
  await project.failAndCorrect({});
  await project.sh(change);
  const output = (await project.exits(code, 'resume')).replace(/\s+/g, ' ');
  if (code === 0) assert.doesNotMatch(output, /has changed since/);
  return output;
}

for (const [name, change] of Object.entries({
  'an edited manifest': 'echo >>app/a.yaml',
  'an added JSON manifest': 'echo {} >app/d.json',
  'an added hidden manifest': 'echo {} >app/.d.yml',
  'a removed manifest': 'rm app/a.yaml',
  'an edit through a link': 'echo >>shared.yaml',
})) {
  test(`${name} stops a resume`, async (t) => {
    const project = await applying(t);
    assert.match(await resumeAfter(project, change, 11), PATTERN);
    await project.exits(0, 'resume', '--rerun', 'deploy');
  });
}

test('a manifest in a subdirectory stops the resume of a recursive apply', async (t) => {
  assert.match(await resumeAfter(await applying(t, `'app/', recursive = true`), 'echo >>app/more/b.yaml', 11), PATTERN);
});

for (const options of [`'app'`, `'app', recursive = true`]) {
  test(`files that kubectl does not read are ignored with ${options}`, async (t) => {
    const change = `touch app/.a.yaml.swp app/a.yaml~ app/more/.b.yaml.swp; echo >>app/README.md; mkdir app/empty
      ln -s editor.lock 'app/.#a.yaml'`;
    await resumeAfter(await applying(t, options), change, 0);
  });
}

test('a subdirectory is ignored without recursive', async (t) => {
  await resumeAfter(await applying(t), 'echo >>app/more/b.yaml', 0);
});

test('the project root is not an input', async (t) => {
  await resumeAfter(await applying(t, `'.'`), 'echo {} >package.json', 0);
});

test('a kustomization that names no local file is compared as a whole directory', async (t) => {
  const project = await applying(t, `'app'`, { 'app/kustomization.yaml': 'resources: []' });
  assert.match(await resumeAfter(project, 'echo >>app/README.md', 11), /app has changed since "deploy"/);
});

test('an apply succeeds and logs it if it cannot read its workloads', async (t) => {
  const project = await applying(t, `text = 'kind: Deployment'`);
  project.write('bin/kubectl', `${project.read('bin/kubectl')}case " $* " in
    *' get '*) echo 'error: no response' >&2; exit 1 ;;
    *' apply '*) cat >/dev/null; test -e online && echo deployment.apps/web configured ;;
  esac`);
  project.write('online', '');
  await project.exits(0, 'run', 'r.lua');
  assert.match(await project.exits(0, 'logs', '@last', 'deploy'), /cannot read the objects .*no response/);
});
