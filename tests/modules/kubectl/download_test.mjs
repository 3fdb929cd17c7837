// How kubectl.cp replaces a local file. exec_test.mjs copies from a real container.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

test('a download keeps the mode, a symbolic link, and the content of a snapshot', async (t) => {
  const project = new Project(t);
  project.install('kubectl', 'for word; do case $word in *.coming) printf new >"$word" ;; esac; done');
  project.write('dump', 'old', 0o640);
  await project.sh('ln dump snapshot; ln -s dump latest');
  project.write('r.lua', `step('copy', function()
    require('kubectl').cp { 'pod/db', path = 'dump', download = 'latest', context = 'test', namespace = 'shop' }
  end)`);
  await project.exits(0, 'run', 'r.lua');
  assert.deepEqual([project.read('dump'), project.read('snapshot')], ['new', 'old']);
  assert.equal(await project.sh('stat -c %a dump; readlink latest'), '640\ndump');
});
