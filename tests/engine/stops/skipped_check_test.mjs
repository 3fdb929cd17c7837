// If an operator ends the last step by hand, no step is left to ask about a rollback.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

for (const command of ['skip @last check', 'mark @last check done']) {
  test(`the run ends with a warning about the rollback after ${command}`, async (t) => {
    const project = new Project(t);
    project.write('r.lua', `local sh = require('process').sh
      step('deploy', function() sh 'echo v2 >version' end)
      on_fail(function() sh 'echo v1 >version' end)
      step('check', function() error 'offline' end)`);
    await project.exits(1, 'run', 'r.lua');
    await project.exits(0, ...command.split(' '), '--reason', 'checked by hand');
    assert.match(await project.exits(0, 'resume'), /warning: .*may have rolled back.*Check that the change is in place/);
  });
}
