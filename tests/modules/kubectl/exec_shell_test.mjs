// The shell script of kubectl.exec. kubectl is a fake that runs the command on this machine; exec_test.mjs has real containers.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

/** `kubectl` is the fake's script, whose arguments are the container's command. */
function projectWith(t, kubectl, body) {
  const project = new Project(t);
  project.install('kubectl', `echo >>processes; until [ "$1" = -- ]; do shift; done; shift
    report() { "$@" || { status=$?; echo "command terminated with exit code $status" >&2; exit $status; }; }
    ${kubectl}`);
  project.write('r.lua', `local function exec(options)
      options.object, options.context, options.namespace = 'pod/db', 'test', 'shop'
      return require('kubectl').exec(options)
    end
    step('s', function() ${body} end)`);
  return project;
}

test('a command takes one process, and runs once even if it fails', async (t) => {
  const project = projectWith(t, 'report "$@"', `local ran = exec { 'sh', '-c', 'cat; printf err >&2', stdin = 'in' }
    assert(ran.stdout == 'in' and ran.stderr == 'err', ran.stderr)
    assert(exec { 'false', check = false }.code == 1)`);
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
  assert.equal(project.read('processes'), '\n\n');
});

test('exit status 0 without the last line of the script is an unknown outcome', async (t) => {
  const project = projectWith(t, 'echo part', `exec { 'dump', stdout_file = 'out' }`);
  assert.notEqual((await project.runbook('run', 'r.lua')).code, 0);
  assert.ok(!project.exists('out'));
  await project.exits(11, 'resume');
  assert.equal(project.read('processes'), '\n');
});

test('a command keeps the variables that the shell would drop', async (t) => {
  const project = projectWith(t, 'report env discovery.type=single "$@"', `assert(exec { 'printenv', 'discovery.type' }.text == 'single')`);
  await project.exits(0, 'run', 'r.lua');
});
