// A command's PWD names its working directory, as after cd in a shell.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';

test('commands and services get the PWD of their directory', async (t) => {
  const project = new Project(t);
  project.write('app/print.mjs', 'console.log(process.env.PWD); setInterval(() => {}, 1000);');
  project.write('r.lua', `local process, service = require 'process', require 'service'
    local function pwd(options)
      options[1], options[2], options.reads = 'printenv', 'PWD', true
      return process.run(options).text
    end
    output(step('it', function()
      service.start { '${process.execPath}', 'print.mjs', name = 'printer', cwd = 'app', ready = { log = '${project.path('app')}' } }
      service.stop 'printer'
      return { root = pwd {}, app = pwd { cwd = 'app/' }, own = pwd { env = { PWD = '/chosen' } } }
    end))`);
  const output = await project.sh(`mkdir -p .runbook sub; cd sub; '${runbook}' run ../r.lua`);
  assert.deepEqual(output.split('\n').map((line) => line.split(/: +/)),
    [['app', project.path('app')], ['own', '/chosen'], ['root', project.root]]);
});
