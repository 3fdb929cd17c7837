// Secret parameters that an env file leaves empty, or that are absent when a run is cancelled.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const HEADER = `local p = recipe { params = {
  key = param.secret { env = 'KEY' },
  url = param.url { env = 'URL', default = 'http://default.test' },
  note = param.string { env = 'NOTE', default = '' },
} }\n`;

async function expectExit(project, status, ...command) {
  const { code, output } = await project.runbook(...command);
  assert.equal(code, status, output);
  return output;
}

test('an empty secret or URL in an env file yields to the environment, but not to the default', async (t) => {
  const project = new Project(t, { KEY: 'exported-key', URL: 'http://exported.test', NOTE: 'exported' });
  project.write('example.env', 'KEY=\nURL=""\nNOTE=\n');
  project.write('r.lua', `${HEADER}assert(p.key and p.url:find 'exported' and p.note == '')`);
  await expectExit(project, 0, 'run', 'r.lua', '-P', 'example.env');
  delete project.env.URL;
  assert.match(await expectExit(project, 2, 'run', 'r.lua', '-P', 'example.env'), /url must be a URL/);
});

for (const [name, code, status] of [
  ['does not need the secrets if there is nothing to run', '', 0],
  ['needs the secrets if a library registers a finally handler', `require 'cleanup'`, 2],
  ['needs the secrets if a called recipe registers a finally handler', `run_recipe('cleanup')`, 2],
]) {
  test(`cancel ${name}`, async (t) => {
    const project = new Project(t, { KEY: 'exported-key' });
    for (const file of ['cleanup.lua', 'lib/cleanup.lua']) project.write(file, 'finally(function() end)');
    project.write('r.lua', `${HEADER}${code}\nstep('work', function() fail 'on purpose' end)`);
    assert.match(await expectExit(project, 1, 'run', 'r.lua'), /on purpose/);
    delete project.env.KEY;
    assert.match(await expectExit(project, status, 'cancel', '@last'), status ? /run any finally steps/ : /cancelled/i);
  });
}
