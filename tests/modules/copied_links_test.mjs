// Copies whose source or destination is a symbolic link. The host is a directory: see ssh/stand_in/ssh.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, top } from '../support/project.mjs';

const HOME = 'bin/hosts/web1';
const BOTH_LINKS = /RB0803.*both\s+are\s+symbolic\s+links/s;

/** The directories of the source and of the destination, by function. */
const COPIES = { 'fs.copy': ['.', '.'], 'web:copy_to': ['.', HOME], 'web:copy_from': [HOME, '.'] };

for (const [name, [here, there]] of Object.entries(COPIES)) {
  /** In both directories, `current` is a link to the file `new`, and `backup` to `old`. */
  async function create(t, from, to) {
    const project = new Project(t);
    project.write('bin/ssh', readFileSync(join(top, 'tests/modules/ssh/stand_in/ssh')), 0o755);
    project.write('bin/recorded', project.path('none'));
    for (const directory of new Set([here, there])) {
      for (const file of ['old', 'new']) project.write(`${directory}/${file}`, file);
      await project.sh(`cd ${directory}; ln -s new current; ln -s old backup`);
    }
    project.write('r.lua', `local fs, web = require 'fs', require('ssh').host 'web1'
      step('copy', function() ${name}('${from}', '${to}') end)`);
    return project;
  }

  test(`${name} rejects two links, and continues once the second is removed`, async (t) => {
    const project = await create(t, 'current', 'backup');
    assert.match((await project.runbook('plan', 'r.lua')).output, BOTH_LINKS);
    assert.match(await project.exits(1, 'run', 'r.lua'), BOTH_LINKS);
    await project.sh(`rm ${there}/backup`);
    await project.exits(0, 'resume');
    assert.deepEqual([project.read(`${there}/old`), project.read(`${there}/backup`)], ['old', 'new']);
  });

  test(`${name} follows a link that is only the source`, async (t) => {
    const project = await create(t, 'current', 'old');
    await project.exits(0, 'plan', 'r.lua');
    await project.exits(0, 'run', 'r.lua');
    assert.equal(await project.sh(`cd ${there}; test ! -L old; cat old`), 'new');
  });

  test(`${name} follows a link that is only the destination`, async (t) => {
    const project = await create(t, 'new', 'backup');
    await project.exits(0, 'plan', 'r.lua');
    await project.exits(0, 'run', 'r.lua');
    assert.equal(await project.sh(`cd ${there}; test -L backup; cat old`), 'new');
  });
}
