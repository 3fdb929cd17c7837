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

/** The fake copies from and to the directory `pod`. Like kubectl, it ignores a trailing slash and a missing source. */
function projectWithPod(t) {
  const project = new Project(t);
  project.install('kubectl', `until [ "$1" = cp ]; do shift; done
    case $2 in
      db:broken) mkdir -p "$(dirname "$3")"; echo part >"$3"; exit 1 ;;
      db:*) from=pod/\${2#db:}; [ ! -e "$from" ] || { mkdir -p "$(dirname "$3")" && cp -RT "$from" "\${3%/}"; } ;;
      *) to=pod/\${3#db:}; cp -R "$2" "\${to%/}" ;;
    esac`);
  for (const name of ['a.sql', 'b.sql', 'data/sub/c.sql']) project.write(`pod/${name}`, name);
  const copy = (code, options) => {
    project.write('r.lua', `step('copy', function() require('kubectl').cp { 'pod/db', ${options}, context = 'test', namespace = 'shop' } end)`);
    return project.exits(code, 'run', 'r.lua', '--fresh');
  };
  return { project, copy };
}

test('a download to a path with a trailing slash goes into that directory', async (t) => {
  const { project, copy } = projectWithPod(t);
  await copy(0, `path = 'a.sql', download = 'backups/'`);
  await copy(0, `path = 'b.sql', download = 'backups'`);
  project.write('backups/sub/kept', '');
  await copy(0, `path = 'data', download = 'backups/'`);
  await copy(0, `path = 'data/', download = 'new/'`);
  assert.match(await copy(1, `path = 'missing', download = 'backups/'`), /does not exist in the container/);
  await copy(1, `path = 'broken', download = 'backups/'`);
  assert.equal(await project.sh('echo $(find backups new -mindepth 1 | sort)'),
    'backups/a.sql backups/b.sql backups/sub backups/sub/c.sql backups/sub/kept new/sub new/sub/c.sql');
});

test('an upload to a path with a trailing slash never becomes that file', async (t) => {
  const { project, copy } = projectWithPod(t);
  project.write('local/a.conf', 'a');
  await copy(1, `upload = 'local/a.conf', path = 'conf/'`);
  await project.sh('mkdir pod/conf');
  await copy(0, `upload = 'local/a.conf', path = 'conf/'`);
  assert.equal(project.read('pod/conf/a.conf'), 'a');
});
