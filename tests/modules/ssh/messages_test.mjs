// What the operator reads when an ssh call fails or is interrupted. Hosts are directories: see stand_in/ssh.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, runbook, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';

/** Returns a project in which `call` is on line 4 of r.lua. */
function projectWithCall(t, call) {
  const project = new Project(t);
  project.write('bin/ssh', fs.readFileSync(join(top, 'tests/modules/ssh/stand_in/ssh')), 0o755);
  project.write('bin/recorded', join(top, 'tests/modules/ssh/recorded'));
  project.write('r.lua', `local ssh = require 'ssh' local web = ssh.host 'web1'
    step('work', function()
      web:run { 'true' }
      ${call}
    end)`);
  return project;
}

test('a failure points at the line of the call', async (t) => {
  for (const call of ["web:run { 'false' }", "web:copy_to('missing', 'x')", "ssh.run { 'true', host = 'nowhere' }"]) {
    assert.match((await projectWithCall(t, call).runbook('run', 'r.lua')).output, /\n {2}at +r\.lua:4 /);
  }
});

test('a message shows more of a script than its first line', async (t) => {
  assert.match(await projectWithCall(t, "web:sh 'cd .\\n  false\\n'").exits(1, 'run', 'r.lua'), /why .*sh \[\[cd \.; false\]\]/);
});

test('a resume names an uploaded file that has changed', async (t) => {
  const project = projectWithCall(t, "step('upload', function() web:copy_to('conf', 'uploaded') end) fail 'no'");
  project.write('conf', 'old');
  await project.exits(1, 'run', 'r.lua');
  project.write('conf', 'new');
  assert.match(await project.exits(11, 'resume'), /conf has changed since "work\/upload" used it/);
});

test('accepting a host key manually is suggested only without the host_key option', async (t) => {
  const unknown = (options) => projectWithCall(t, `ssh.run { 'true', host = 'unknown', ${options} }`).exits(1, 'run', 'r.lua');
  assert.match(await unknown(''), /if it matches, accept the key by running ssh unknown manually, or set host_key = "SHA256:Tpv8/);
  assert.match(await unknown("host_key = 'SHA256:other'"), /if it matches, set host_key = "SHA256:Tpv8/);
});

test('Ctrl-C reports that the command keeps running, and a resume gets its result', async (t) => {
  const project = projectWithCall(t, "web:sh 'echo ran >>ledger; until [ -e go ]; do sleep 0.05; done'");
  const run = project.start(runbook, 'run', 'r.lua');
  await waitUntil(() => project.exists('bin/hosts/web1/ledger'), { process: run });
  run.child.kill('SIGINT');
  const { code, output } = await run.ended;
  project.write('bin/hosts/web1/go', '');
  assert.equal(code, 130, output);
  assert.match(output, /keeps running, and a resume waits for it: ssh\.sh in work: on web1: /);
  await project.exits(0, 'resume');
  assert.deepEqual(project.lines('bin/hosts/web1/ledger'), ['ran']);
});
