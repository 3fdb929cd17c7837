// tests/support/tiers.txt, and the scripts that register and select its tests.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../support/project.mjs';

const TIERS = ['default', 'sampled', 'extended'];
const read = (path) => fs.readFileSync(join(top, path), 'utf8');
const rowsOf = (path) => read(path).match(/^\w.*/gm).map((line) => line.split(' | '));
const rows = rowsOf('tests/support/tiers.txt').filter(([, , options]) => !options?.startsWith('--crash'));

test('every row names a file and a tier or part, and no file has two tiers', () => {
  const known = [...TIERS, ...rowsOf('tests/real/parts.txt').map(([name]) => name)];
  assert.deepEqual(rowsOf('tests/support/tiers.txt').filter(([path, tier]) => !fs.existsSync(join(top, path)) || !known.includes(tier)), []);
  const paths = rows.filter(([, tier]) => TIERS.includes(tier)).map(([path]) => path);
  assert.deepEqual(paths.filter((path, index) => paths.indexOf(path) !== index), []);
});

// `runbook test` itself fails if a filter selects nothing.
test('the cases that a row names are in its file', () => {
  const missing = rows.filter(([path, tier]) => TIERS.includes(tier) && !path.endsWith('.lua')).flatMap(([path, , ...texts]) =>
    texts.filter((text) => !read(path).replace(/"\s+"/g, '').includes(text)).map((text) => `${path}: ${text}`));
  assert.deepEqual(missing, []);
});

test('every folder of the engine has a test directory', () => {
  const folders = fs.readdirSync(join(top, 'engine'), { withFileTypes: true }).filter((entry) => entry.isDirectory());
  assert.deepEqual(folders.map(({ name }) => name).filter((name) => !fs.existsSync(join(top, 'tests/engine', name))), []);
});

/** A checkout whose cases record that they ran. `run` executes tests/run.sh there, without the set-up and the build. */
function checkout(t, catchVersion = 2, files = {}) {
  const project = new Project(t);
  for (const path of ['tests/run.sh', 'tests/support/suite.sh', 'tests/support/selection.sh']) project.write(path, read(path));
  for (const path of ['examples/setup.sh', 'recipes/README.md', 'tests/support/build.sh', 'tests/b/real_test.mjs']) project.write(path, '');
  project.write('tests/support/tiers.txt', [
    'tests/a/one_test.mjs | sampled | main (1)', 'tests/b/real_test.mjs | docker', 'tests/b/two_test.cc | extended | slow', '',
  ].join('\n'));
  project.write('tests/a/one_test.mjs', `import fs from 'node:fs'; import test from 'node:test';
    for (const name of ['main (1)', 'other']) test(name, () => fs.appendFileSync('ran', name + '\\n'));`);
  const source = project.path('tests/b/two_test.cc');
  project.install('test_two', `case $1 in
    --list-test-names-only) printf '%s\\t@${source}:1\\n' 'fast, a < b' slow; exit 2 ;;
    --list-tests) printf '<Name>%s</Name>\\n<Tags/>\\n<File>${source}</File>\\n' 'fast, a &lt; b' slow ;;
    *) printf '%s\\n' "$1" >>../ran ;; esac`);
  project.write('build/CTestTestfile.cmake', `set(top "${project.root}")\nset(catch_version ${catchVersion})
    include("${top}/tests/support/register.cmake")\nregister_table()\nregister_program("${project.path('bin')}" test_two "")\n`);
  for (const [path, text] of Object.entries(files)) project.write(path, text);
  return async (...args) => {
    project.write('ran', '');
    const { code, output } = await project.start('sh', 'tests/run.sh', ...args).ended;
    return { code, output, ran: project.lines('ran').sort() };
  };
}

for (const version of [2, 3]) {
  test(`the default tests run a sample and say so, with Catch2 ${version}`, async (t) => {
    const { code, output, ran } = await checkout(t, version)();
    assert.deepEqual([code, ran], [0, ['fast\\, a < b', 'main (1)']], output);
    assert.match(output, /are a sample.*\n2 passed, 0 failed, 0 skipped\n$/);
  });
}

test('a file without a row is a default test, and its path selects it', async (t) => {
  const paths = ['tests/c/new_test.sh', 'tests/c/helper.sh', 'tests/c/node_modules/other_test.sh', 'tests/c/.cache/old_test.sh'];
  const run = checkout(t, 2, Object.fromEntries(paths.map((path) => [path, `echo ${path} >>ran`])));
  assert.deepEqual((await run()).ran, ['fast\\, a < b', 'main (1)', paths[0]]);
  for (const path of ['tests/c', paths[0]]) assert.deepEqual((await run(path)).ran, [paths[0]]);
});

test('CI runs every case once', async (t) => {
  const run = checkout(t);
  assert.deepEqual((await run('--label-exclude', 'sample')).ran, ['fast\\, a < b']);
  assert.deepEqual((await run('-C', 'slow', '-L', 'extended')).ran, ['main (1)', 'other', 'slow']);
});

test('a path runs all its cases, or names its part', async (t) => {
  const run = checkout(t);
  const both = await run('./tests/a/one_test.mjs', 'tests/b/');
  assert.deepEqual([both.code, both.ran], [0, ['fast\\, a < b', 'main (1)', 'other', 'slow']], both.output);
  assert.match(both.output, /SKIPPED: .* sh tests\/real\/run.sh docker\n/);
  const real = await run('tests/b/real_test.mjs');
  assert.deepEqual([real.code, real.ran], [1, []]);
  assert.match(real.output, /no test ran.* sh tests\/real\/run.sh docker\n/);
  for (const path of ['tests/missing', 'examples']) assert.equal((await run(path)).code, 2, path);
});
