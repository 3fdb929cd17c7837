// New files under a default ACL that grants more than the umask.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { DownloadProject } from '../download_project.mjs';

// setfacl -dm u::rwx,g::rwx,o::rx shared
const SET_ACL = `import os, struct
entries = b"".join(struct.pack("<HHi", tag, bits, -1) for tag, bits in [(1, 7), (4, 7), (32, 5)])
os.setxattr("shared", "system.posix_acl_default", struct.pack("<I", 2) + entries)`;

for (const [name, code, mode] of [
  ['fs.write applies it', `fs.write('shared/a', 'x')`, '664'],
  ['http.download applies it', `require('http').download(url, 'shared/a')`, '664'],
  ['the mode option overrides it', `fs.write { 'shared/a', 'x', mode = '0600' }`, '600'],
]) {
  test(`under a default ACL, ${name}`, async (t) => {
    const project = new DownloadProject(t);
    const url = await project.listen((_, response) => response.end('x'));
    project.write('r.lua', `local fs, url = require 'fs', '${url}' step('a', function() ${code} end)`);
    await project.sh(`mkdir shared; python3 -Sc '${SET_ACL}'; umask 077; '${runbook}' run r.lua 2>messages`);
    assert.equal(await project.sh('stat -c %a shared/a'), mode);
    assert.doesNotMatch(project.read('messages'), /warning/);
  });
}
