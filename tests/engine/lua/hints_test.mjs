// An error about a call shows its signature, and an error about a value shows what the value has.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const HEADER = `local process, fs, ssh, eth = require 'process', require 'fs', require 'ssh', require 'eth'
recipe {}`;
const SHELF = `local M = {}
--- Counts books.
--- Effect: pure
--- @param title string
--- @return integer
function M.count(title) return #title end
function M.write() return require('fs').read() end -- runbook: ignore
return M`;

function projectWith(t, body) {
  const project = new Project(t);
  project.write('lib/shelf.lua', SHELF);
  project.write('r.lua', `${HEADER}\nstep('s', function()\n${body}\nend)`);
  return project;
}

/** Each row has a step's body, what its error must contain, and optionally what it must not. */
function testErrors(name, rows) {
  test(name, async (t) => {
    for (const [body, expected, unwanted] of rows) {
      // The check would reject these recipes before they run.
      const { output } = await projectWith(t, body.replace(/$/gm, ' -- runbook: ignore')).runbook('run', 'r.lua', '--output', 'quiet');
      assert.match(output, expected, `${body}\n${output}`);
      if (unwanted) assert.doesNotMatch(output, unwanted);
    }
  });
}

testErrors('an error about a call shows its signature under the name that was called', [
  [`fs.read('a', 'b')`, /usage: fs\.read[^]*example: fs\.read[^]*runbook explain fs\.read/],
  [`return fs.read('a', 'b')`, /usage: fs\.read/],
  [`local web = ssh.host 'web'\nweb:read { 'a', 'b' }`, /usage: web:read \{[^]*example: web:read/],
  [`ssh.read('a', 'b')`, /usage: ssh\.read[^]*example: HANDLE:read/],
  [`eth.chain { 'http://127.0.0.1:1' }`, /eth\.chain takes no positional[^]*example: eth\.chain \{ url/, /eth\.connect/],
  [`eth.chain 'http://127.0.0.1:1'`, /usage: eth\.chain\(options\)/],
  [`require('shelf').count()`, /usage: shelf\.count\(title\)/],
  [`sleep(1)`, /usage: sleep\(name, duration\)/],
  [`parallel { function() end }`, /usage: parallel\(name, functions, options\?\)/],
  [`log(env.HOME)`, /usage: env\(variable, default\?\)/],
  [`process:run { 'true' }`, /process\.run must be called with a dot/],
]);

testErrors('an error is not attributed to an enclosing call', [
  [`group('g', function() fs.read() end)`, /usage: fs\.read/, /usage: (group|step)/],
  [`local shelf = require 'shelf'\nshelf.write()`, /usage: fs\.read/, /fs\.write/],
  [`group('g', function() error 'no stock' end)`, /no stock/, /usage:/],
  [`fail { 'no stock', hint = 'order more' }`, /order more/, /usage:/],
]);

testErrors('a wrong argument is named, and the advice is safe to copy', [
  [`process.run { 'echo', false, 'a' }`, /argument 2 must be a string, not false/, /reads = true/],
  [`process.run { 'echo', 'a', { 'b' } }`, /argument 3 must be a string, not a table/],
  [`process.run 'echo a > b'`, /use process\.sh/, /">"/],
  [`secret 'TOKEN'`, /\{ env = 'TOKEN' \}/],
  [`secret('TOKEN', { env = 'UNSET_TOKEN' })`, /UNSET_TOKEN is not set/, /name its source/],
]);

testErrors('the name or habit of another module or tool gets the right one', [
  [`process.run { 'true', dir = 'a' }`, /did you mean cwd\?/],
  [`require('git').run { 'status', cwd = 'a' }`, /did you mean folder\?/],
  [`process.run { 'true', ignore_errors = true }`, /did you mean check = false\?/],
  [`process.run { 'true', retries = 3 }`, /step\('name', \{ retry = 3 \}/],
  [`require('aws').run {}`, /did you mean call\?/],
  [`require 'docker'.push 'image'`, /for other operations, use .*command/, /table\.insert/],
  [`require 'subprocess'`, /did you mean process\?/],
  [`sh 'true'`, /process\.sh/],
  [`fs.append('a', 'b')`, /available: .*write/, /table\.insert/],
  [`step('inner', function(context) context.log 'a' end)`, /receives no argument/],
  [`require('terraform').output 'name'`, /example: HANDLE:output\(\)\.address/],
  [`require('terraform').init { dir = '.' }`, /workspace \{ cwd = 'infra' \}/],
  [`step('inner', 'echo hi')`, /not a string[^]*require\('process'\)\.sh/],
  [`os.date()`, /time\.format/],
  [`process.sh [[ if [[ -f x ]]; then true; fi ]]`, /\[==\[/],
  [`process.sh('true', cwd = 'a')`, /named arguments go in a table/],
  [`if 1 != 2 then end`, /~=/],
]);

testErrors('an error about a result lists its fields', [
  [`local r = process.sh 'true'\nassert(r.rc == 0)`, /did you mean code\?[^]*r has the fields: code, ms, stderr, stdout, text/],
  [`local r = process.sh 'true'\nlog('a' .. r)`, /use r\.text/],
  [`local r = process.sh 'true'\nr:json()`, /\.value/],
  [`local r = process.sh { 'echo 1', decode = 'json' }\nassert(r.value == 2)`, /assertion failed/, /is nil/],
  [`local _, problem = pcall(fail, 'no')\nproblem:match 'x'`, /use problem\.message/],
  [`local class = { hi = print }\nlocal o = step('o', function() return setmetatable({ n = 1 }, { __index = class }) end)\no:hi()`,
    /loses its metatable[^]*o has the fields: n/, /did you mean/],
]);

testErrors('the fields are those of the variable in scope', [
  [`local r = { outer = 1 }\nfor _ in ipairs { 1 } do\nlocal r = { inner = 1 }\nlog(r.x.y)\nend`, /r has the fields: inner/],
  [`do local r = { ended = 1 } end\nlocal q, r = { other = 1 }, { live = 1 }${'\n'.repeat(300)}log(r.x.y)`, /r has the fields: live/],
  [`local r = { a = { nested = 1 } }\ngroup('g', function() log('a'..r.a.x) end)`, /r\.a has the fields: nested/],
]);

test('check gives the same names', async (t) => {
  const project = projectWith(t, `local r = process.run { 'true', dir = 'a' }\nlog(r.returncode)\nlog(r.pid)\nsh 'true'`);
  assert.match(await project.exits(3, 'check', 'r.lua'), /mean cwd\?[^]*mean code\?[^]*"pid"; available: code, [^]*process\.sh/);
});
