// An existing clone gives the commit that a new one would, or git.clone fails.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

/** The repository up/ has the branches main and next, and tags on next. */
class Clones extends Project {
  static async create(t) {
    const project = new Clones(t);
    project.write('.gitconfig', '[user]\nname = Ada\nemail = ada@example.com\n');
    await project.sh(`git init -q -b main up; cd up; git commit -q --allow-empty -m main; git switch -qc next
      git commit -q --allow-empty -m next; git tag v2; git tag 20240101; git switch -q main`);
    return project;
  }

  async run(code, body) {
    this.write('r.lua', `local git = require 'git'
      local function clone(options) git.clone('file://${this.path('up')}', 'site', options) end
      step('get', function() ${body} end)`);
    return (await this.exits(code, 'run', '--fresh', 'r.lua')).replace(/\s+/g, ' ');
  }

  async followHint(output) {
    await this.sh(output.match(/: (git -C .*?); then runbook resume/)[1]);
    await this.exits(0, 'resume', '@last');
  }

  subject() {
    return this.sh('git -C site log -1 --format=%s');
  }
}

for (const tag of ['v2', '20240101']) {
  test(`the withdrawn tag ${tag} is not checked out`, async (t) => {
    const project = await Clones.create(t);
    await project.run(0, `clone { ref = '${tag}' }`);
    await project.sh(`git -C up tag -d ${tag}`);
    assert.match(await project.run(1, `clone { ref = '${tag}' }`), /the remote has no branch or tag/);
  });
}

test('only a branch, a tag or a commit ID is a ref', async (t) => {
  const project = await Clones.create(t);
  await project.run(0, 'clone {}');
  assert.match(await project.run(1, "clone { ref = 'origin/next' }"), /the remote has no branch or tag/);
  await project.run(0, `clone { ref = '${await project.sh('git -C up rev-parse --short=12 next')}' }`);
  assert.equal(await project.subject(), 'next');
});

for (const [name, first, change, subject] of [
  ['another branch', "ref = 'next'", ':', 'main'],
  ['a tag of a shallow clone', "ref = 'v2', flags = { '--depth', '1' }", ':', 'main'],
  ['the former default branch', '', 'git -C up switch -q next', 'next'],
  ['a branch with local commits', '', 'git -C site commit -q --allow-empty -m mine', 'main'],
  ['a local commit without a branch', '', 'cd site; git switch -q --detach; git commit -q --allow-empty -m mine', 'main'],
]) {
  test(`without ref, a clone on ${name} is rejected, and the hint resolves that`, async (t) => {
    const project = await Clones.create(t);
    await project.run(0, `clone { ${first} }`);
    await project.sh(change);
    await project.followHint(await project.run(1, 'clone {}'));
    assert.equal(await project.subject(), subject);
  });
}

test('a ref that the same run has selected does not replace the default branch', async (t) => {
  const project = await Clones.create(t);
  assert.match(await project.run(1, "clone { ref = 'next' } clone {}"), /default branch is main/);
});

test('a branch that the run has made stays checked out', async (t) => {
  const project = await Clones.create(t);
  await project.run(0, "clone {} git.run { 'switch', '-c', 'mine', folder = 'site' } clone {} clone { ref = 'mine' }");
  assert.equal(await project.sh('git -C site branch --show-current'), 'mine');
});

test('a clone of an empty repository follows its first branch', async (t) => {
  const project = await Clones.create(t);
  await project.sh('mv up full; git init -q -b master up');
  await project.run(0, 'clone {}');
  await project.sh('rm -rf up; mv full up');
  await project.run(0, 'clone {}');
  assert.equal(await project.subject(), 'main');
});
