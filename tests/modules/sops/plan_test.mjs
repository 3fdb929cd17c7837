// Dry runs with the real sops and an age key. Run it in a network namespace with only loopback.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Project, cache } from '../../support/project.mjs';

test('encrypt is listed without its content, and decrypt executes', async (t) => {
  const project = new Project(t, { PATH: `${cache}/bin:${process.env.PATH}`, SOPS_AGE_KEY_FILE: 'key' });
  const age = await project.sh('age-keygen -o key 2>/dev/null; age-keygen -y key');
  const head = "local fs, sops = require 'fs', require 'sops'\n";
  const encrypt = (file) => `sops.encrypt('${file}', 'confidential', { age = '${age}' })`;
  project.write('write.lua', `${head}step('write', function() ${encrypt('a.bin')} end)`);
  project.write('read.lua', `${head}step('read', function() sops.decrypt 'a.bin' end)`);
  project.write('overlay.lua', `${head}step('write', function() fs.write('b.bin', 'x') ${encrypt('b.bin')} end)`);

  const planned = await project.runbook('plan', 'write.lua', '--exit-code');
  assert.equal(planned.code, 4, planned.output);
  assert.match(planned.output, /sops --encrypt --output \S*a\.bin[^]*creates the file/);
  assert.doesNotMatch(planned.output, /confidential/);
  assert.ok(!project.exists('a.bin'));

  assert.equal((await project.runbook('run', 'write.lua')).code, 0);
  const stored = project.read('a.bin');
  assert.match((await project.runbook('plan', 'write.lua')).output, /replaces the file/);
  assert.equal((await project.runbook('plan', 'read.lua', '--exit-code')).code, 0);
  assert.equal(project.read('a.bin'), stored);
  assert.doesNotMatch((await project.runbook('plan', 'overlay.lua')).output, /confidential/);
});
