// examples/setup.sh on other systems. PATH has only mocks and text tools, so nothing is installed.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, top } from '../../support/project.mjs';

const DEBIAN = {
  id: 'echo 0',
  'dpkg-query': 'case $4 in libboost* | libjitter*) ;; *) echo installed ;; esac',
  'apt-cache': 'echo "  Candidate: 1"',
  'apt-get': 'echo "$@" >>installed',
};

async function setUp(t, programs) {
  const project = new Project(t);
  for (const [name, script] of Object.entries(programs)) project.install(name, script);
  await project.sh('for name in awk dirname env grep sed tr; do ln -s "$(command -v $name)" bin; done');
  const result = await project.start('env', `PATH=${project.path('bin')}`, '/bin/sh', `${top}/examples/setup.sh`, 'build').ended;
  return { ...result, installed: project.read('installed') };
}

for (const [name, programs, code, advice] of [
  ['without apt or CMake', { id: 'echo 0' }, 40, /docker_build\.sh/],
  ['without apt', { cmake: '' }, 0, /equivalents[^]*docker_build\.sh/],
  ['with an old Boost', { ...DEBIAN, 'apt-cache': '' }, 1, /libboost[^]*docker_build\.sh/],
  ['without sudo', { ...DEBIAN, id: 'echo 1000' }, 40, /Run as root: sh .*setup\.sh' build/],
]) {
  test(`a system ${name} gets a command that helps`, async (t) => {
    const result = await setUp(t, programs);
    assert.equal(result.code, code, result.output);
    assert.match(result.output, advice);
  });
}

test('jitterentropy is installed only if libcrypto needs it', async (t) => {
  assert.match((await setUp(t, { ...DEBIAN, pkgconf: 'echo -lcrypto -l:libjitterentropy.a' })).installed, /libjitterentropy3-dev\n$/);
  assert.match((await setUp(t, { ...DEBIAN, pkgconf: 'echo -lcrypto' })).installed, /libboost1.81-dev\n$/);
});
