// What git.commit stages, and what it refuses to publish.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const PASSWORD = 'hunter2-"päss"';

/** A repository with the tracked files `page` and `old`, and a recipe whose steps have these bodies. */
async function repository(t, ...bodies) {
  const project = new Project(t, { PASSWORD });
  project.write('r.lua', `local fs, git, process = require 'fs', require 'git', require 'process'
    local password = secret('password', { env = 'PASSWORD' })
    ${bodies.map((body, index) => `step('s${index}', function() ${body} end)`).join('\n')}`);
  await project.sh(`git init -q -b main; git config user.name Ada; git config user.email ada@example.com
    echo one >page; echo old >old; printf 'ignored\nready\n' >.gitignore; git add .; git commit -qm base`);
  return project;
}

const committed = (project, folder = '.') => project.sh(`git -C ${folder} -c core.quotePath=no show --format= --name-only`);
const fails = async (project) => (await project.exits(1, 'run', 'r.lua')).replace(/\s+/g, ' ');
const commits = (project) => project.sh('git rev-list --count HEAD');

test('tracked changes and the files that the run has written are committed, also after a resume', async (t) => {
  const project = await repository(t,
    `fs.write('new/[ä] b', 'x', { parents = true }) fs.copy('ignored/tree', 'site') fs.copy('page', 'copy')
     fs.write('ignored/file', password) process.sh { 'echo two >page; rm old', idempotent = true }`,
    `assert(fs.exists 'ready')`, `git.commit 'release'`);
  project.write('ignored/tree/sub/index', 'x');
  await fails(project);
  project.write('ready', '');
  await project.exits(0, 'resume');
  assert.equal(await committed(project), 'copy\nnew/[ä] b\nold\npage\nsite/sub/index');
});

for (const [name, file, body] of [
  ['from before the run', '.env.local', ''],
  ['in a directory that the run has made', 'site/.env', "fs.make_directory 'site'"],
  ['in a directory to which the run has copied', 'site/.env', "fs.copy('ignored', 'site')"],
]) {
  test(`an untracked file ${name} fails the commit, until it is staged`, async (t) => {
    const project = await repository(t, `${body} fs.write('page', 'two')`, "git.commit 'release'");
    project.write(file, 'private');
    project.write('ignored/index', 'x');
    assert.ok((await fails(project)).includes(`with fs: ${file} `));
    assert.deepEqual([await commits(project), await project.sh('git diff --cached')], ['1', '']);
    await project.sh(`git -C . add -- ${file}`);
    await project.exits(0, 'resume');
    assert.ok((await committed(project)).includes(file));
  });
}

test('the output of a command is not committed unasked', async (t) => {
  const project = await repository(t, "process.run { 'echo', stdout_file = 'dump.sql', reads = true } git.commit 'release'");
  assert.match(await fails(project), /with fs: dump.sql/);
});

test('with files, other untracked files are left alone', async (t) => {
  const project = await repository(t, "fs.write('page', 'two') git.commit('release', { files = { 'page' } })");
  project.write('.env.local', 'private');
  await project.exits(0, 'run', 'r.lua');
  assert.equal(await committed(project), 'page');
});

test('a file is recognized through a link, in a repository without commits', async (t) => {
  const project = await repository(t, "fs.write('link/first', 'x') git.commit('first', { folder = 'ignored' })");
  await project.sh('git init -q ignored; cp .git/config ignored/.git/; ln -s ignored link');
  await project.exits(0, 'run', 'r.lua');
  assert.equal(await committed(project, 'ignored'), 'first');
});

for (const [name, body, place] of [
  ['a new file', "fs.write('app.env', 'PASSWORD=' .. password) git.commit 'release'", 'app.env'],
  ['a tracked file', "fs.write('page', require('json').encode { password }) git.commit 'release'", 'page'],
  ['a binary file that a command has written', String.raw`process.sh { [[printf '\0\377%s' "$PASSWORD" >page]] } git.commit 'release'`, 'page'],
  ['a directory in files', "fs.write('d/app.env', password, { parents = true }) git.commit('release', { files = { 'd' } })", 'd/app.env'],
  ['the message', "fs.write('page', 'two') git.commit('release ' .. password)", 'its message'],
]) {
  test(`a secret in ${name} fails the commit`, async (t) => {
    const project = await repository(t, body);
    assert.ok((await fails(project)).includes(`would publish a secret in ${place} `));
    assert.equal(await commits(project), '1');
  });
}

test('a file with a secret is unstaged, and the hint keeps it out of the commit', async (t) => {
  const project = await repository(t, "fs.write('app.env', password) fs.write('page', 'two')", "git.commit 'release'");
  assert.match(await fails(project), /add the file to \.gitignore/);
  assert.equal(await project.sh('git diff --cached --name-only'), 'page');
  await project.sh('echo app.env >>.git/info/exclude');
  await project.exits(0, 'resume');
  assert.equal(await committed(project), 'page');
});

for (const [name, body, preparation] of [
  ['files names its file', "fs.write('page', password) git.commit('release', { files = { './page' } })", ':'],
  ['a filter encrypts it', "fs.write('page', password) git.commit 'release'",
    "echo 'page filter=crypt' >.git/info/attributes; git config filter.crypt.clean sha256sum"],
  ['it was committed before', "fs.write('page', fs.read 'page' .. 'more') git.commit 'release'", 'echo "$PASSWORD" >page; git commit -qam old'],
  ['the commit removes it', "fs.write('page', 'clean') git.commit 'release'", 'echo "$PASSWORD" >page; git commit -qam old'],
]) {
  test(`a secret does not fail the commit if ${name}`, async (t) => {
    const project = await repository(t, body);
    await project.sh(preparation);
    await project.exits(0, 'run', 'r.lua');
    assert.equal(await project.sh('git show --format=%s --name-only'), 'release\n\npage');
  });
}
