// The warning about a default ACL that grants more than the umask.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { DownloadProject } from '../download_project.mjs';

// setfacl -dm u::rwx,g::rwx,o::rx shared
const SET_ACL = `import os, struct
entries = b"".join(struct.pack("<HHi", tag, bits, -1) for tag, bits in [(1, 7), (4, 7), (32, 5)])
os.setxattr("shared", "system.posix_acl_default", struct.pack("<I", 2) + entries)`;
const WRITE = `fs.write('shared/a', 'x') fs.write('shared/b', 'x')`;

for (const [name, { code = WRITE, edition = 2, umask = '077', before = ':', mode = '664', warnings = 0 }] of Object.entries({
  'fs.write warns once': { warnings: 1 },
  'http.download warns': { code: `require('http').download(url, 'shared/a')`, warnings: 1 },
  'edition 3 does not warn': { edition: 3 },
  'a matching umask does not warn': { umask: '002' },
  'existing files do not warn': { before: 'touch shared/a shared/b' },
  'a mode does not warn': { code: `fs.write { 'shared/a', 'x', mode = '0600' }`, mode: '600' },
})) {
  test(`under a default ACL, ${name}`, async (t) => {
    const project = new DownloadProject(t);
    const url = await project.listen((_, response) => response.end('x'));
    project.write('r.lua', `recipe { edition = ${edition} } local fs, url = require 'fs', '${url}' step('a', function() ${code} end)`);
    await project.sh(`mkdir shared; python3 -Sc '${SET_ACL}'; ${before}; umask ${umask}; '${runbook}' run r.lua 2>messages`);
    assert.equal(await project.sh('stat -c %a shared/a'), mode);
    assert.doesNotMatch(project.read('messages'), /shared\/b gets/);
    assert.equal((await project.exits(0, 'status')).split('shared/a gets mode 0664').length - 1, warnings);
  });
}
