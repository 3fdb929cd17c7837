// The error about a field of a result that is a string.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const CASES = [
  ["return web:write('a', 'b').changed", /ssh.write returns a string[^]*details = true/],
  ["local file = web:write('a', 'b', { mode = '0600' }) return file.changed", /ssh.write returns a string/],
  ["return ssh.write('a', 'b', { host = 'web' }).changed", /ssh.write returns a string/],
  ["return web:copy_to('a', 'b').changed", /ssh.copy_to returns a string/],
  ["return require('fs').read('a').text", /fs.read returns a string, so its field "text" is always nil/],
  ["return web:write('a', 'b', { details = true }).changed", null],
  ["local options = { details = true } return web:write('a', 'b', options).changed", null],
  ["return web:write('a', 'b'):upper()", null],
  ["local x = web:read 'a' return type(x) == 'table' and x.name", null],
  ["local function name(x) return x.name or x end return { name(web:read 'a'), name { name = 'b' } }", null],
];

for (const [body, mistake] of CASES) {
  test(body, async (t) => {
    const project = new Project(t);
    project.write('r.lua', `local ssh = require 'ssh'\nlocal web = ssh.host 'web'\nstep('s', function() ${body} end)\n`);
    const { code, output } = await project.runbook('check', 'r.lua');
    assert.equal(code, mistake ? 3 : 0, output);
    if (mistake) assert.match(output, mistake);
    else assert.doesNotMatch(output, /warning/);
  });
}

test('a shared helper does not make the argument of an uncalled function a string', async (t) => {
  const project = new Project(t);
  project.write('lib/nodes.lua', `local function show(node) log(node.name) end
    return { show = show, pods = function(node) show(node) return node.place:list { 'pods' } end }`);
  const call = (name) => project.write('r.lua', `step('s', function() require('nodes').${name} { name = 'a', place = '/srv' } end)`);
  call('show');
  await project.exits(0, 'check', 'r.lua');
  call('pods');
  assert.match((await project.runbook('check', 'r.lua')).output, /a string has no method "list"/);
});
