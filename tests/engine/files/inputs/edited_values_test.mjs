// Edits of the values and helpers that finished steps use.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { describe, test } from 'node:test';

import { TerminalRun } from '../../../support/terminal_run.mjs';
import { serve, status } from '../../web/server.mjs';
import { corrected } from './checkout.mjs';
import { flagsOf, keeping } from './project.mjs';

const EDIT = "sed -i s/8080/8081/ $(find . -name '*.lua')";
const put = (value, name = 's') => `step('${name}', function() change('printf %s ' .. ${value} .. ' >out') end)`;
const PORT = `local PORT = 8080\n${put('PORT')}`;
const LIBRARY = { 'lib/settings.lua': "return { port = 8080, host = 'a' }" };
const assertSilent = (output) => assert.doesNotMatch(output, /has changed since|the code of|old result|could not compare/);

describe('an unattended resume stops, and its plan applies the edit', { concurrency: 2 }, () => {
  const CASES = {
    'a constant': [PORT, 'PORT'],
    'the default of env': [`local PORT = env('NONE', '8080')\n${put('PORT')}`, 'PORT'],
    'a nested field': [`local S = { db = { port = 8080 } }\n${put('S.db.port')}`, 'S.db.port'],
    'a library': [`local S = require 'settings'\n${put('S.port')}`, 'S.port', LIBRARY],
    'a library that the step requires': [put("require('settings').port"), 'settings.port', LIBRARY],
    'a library that a tail call requires': [`local function load() return require 'settings' end\n${put('load().port')}`, 'settings.port', LIBRARY],
    'a library with a computed name': [`local name = 'settings'\n${put('require(name).port')}`, 'a library', LIBRARY],
    'a value of a step that depends on a read': [`local PORT = 8080\nif attach('conf').size > 0 then ${put('PORT')} end`, 'the recipe'],
    'a helper': [`local function port() return ({ a = 8080 }).a end\n${put('port()')}`, 'the function port'],
    'a recursive helper': [`local N = 8080 local function f(n) return n == 0 and N or f(n - 1) end\n${put('f(2)')}`, 'N'],
    "a helper's argument": [`local function task(port)\n${put('port')} end task(8080)`, 'port'],
    'a nested function': [`local N = 8080\n${put('(function() return N end)()')}`, 'N'],
    'a table that escapes': ["local S = { a = 1, b = 8080 } local function f() local t = S return t.a, t end\n" + put('select(2, f()).b'), 'S.b'],
    'a method': [`local S = { n = 8080 } function S:get() return self.n end\n${put('S:get()')}`, 'S.n'],
    'a metatable': [`local S = setmetatable({}, { __index = { n = 8080 } })\n${put('S.n')}`, 'S'],
    'a bigint': [`local N = bigint '8080'\n${put('tostring(N)')}`, 'N'],
    'a variable that changes later': [`${PORT} PORT = 1`, 'PORT'],
    'a string with a value from setup': [`local N = setup(function() return '' end) .. 8080\n${put('N')}`, 'N'],
    'a constant that setup uses': [`local N = 8080 local n = setup(function() return N end)\n${put('n')}`, 'n'],
    'a constant after a changed setup': [`if setup(function() return 8080 end) > 0 then\n${PORT} end`, 'PORT'],
    'a constant that a wait uses': [`local N = 8080 local n = wait_until('w', function() return N end)\n${put('n')}`, 'N'],
    'a loop over a value from setup': [`local N = 8080 local list = setup(function() return { 'a/b' } end)
      each('l', list, function() change('printf ' .. N .. ' >out') end)`, 'N'],
    'a decision about a value from setup': [`if setup(function() return 1 end) > 0 then ${PORT} end`, 'PORT'],
    'a loop over a read inside the failed step': [`local N = 8080 step('outer', function()
      each('l', fs.glob 'con*', function() change('printf ' .. N .. ' >out') end) verify() end)`, 'N'],
    'a read inside the failed step': [`local N = 8080 step('outer', function()
      local n = '' .. process.sh { 'printf ' .. N, reads = true }.text\n${put('n')} verify() end)`, 'n'],
    'the field of an item': ["each('l', { a = { port = 8080 } }, function(host) change('printf ' .. host.port .. ' >out') end)", 'item.port'],
    'a step inside the failed one': [`step('outer', function() ${PORT} verify() end)`, 'PORT'],
    'a step after a handled failure': [`if not pcall(step, 'try', function() fail 'no' end) then ${PORT} end`, 'PORT'],
    'a called recipe': ["run_recipe 'child.lua'", 'N', { 'child.lua': "local N = '8080' step('s', function() require('fs').write('out', N) end)" }],
  };
  for (const [name, [steps, variable, files]] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await corrected(t, steps, EDIT, files);
      const output = await project.exits(11, 'resume');
      assert.ok(output.includes(`${variable} has changed since "`), output);
      assert.doesNotMatch(output, /8081 |to 8081/);
      assert.notEqual(project.read('out'), '8081');
      assertSilent(await project.applyChange(output));
      assert.equal(project.read('out'), '8081');
      assertSilent(await project.exits(0, 'status'));
    });
  }
});

describe('an unattended resume repeats a step that has had no side effect', { concurrency: 2 }, () => {
  const CASES = {
    'the condition of a skip': `local N = 8080 ${put("'80' .. '80'")}
      step('n', function() if N % 2 == 0 then skip 'even' end fs.write('out', tostring(N)) end)`,
    'a result that a later step uses': `local N = 8080 local n = step('n', function() return N end)\nstep('wait', verify) ${put('n')}`,
  };
  for (const [name, steps] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await corrected(t, steps, EDIT);
      assert.match(await project.exits(0, 'resume'), /N has changed since "n" used it, so this resume repeats "n"\n/);
      assert.equal(project.read('out'), '8081');
      assertSilent(await project.exits(0, 'status'));
    });
  }
});

describe('no finding', { concurrency: 2 }, () => {
  const CASES = {
    'a comment in the step': [PORT, "sed -i 's/function() change/function() -- why\\n change/' r.lua"],
    'formatting': ["step('s', function() process.sh { ':', reads = true } end)", `sed -i "s/sh { ':', reads = true }/sh({\\n[[:]],reads=true,\\n});/" r.lua`],
    'another field': [`local S = require 'settings'\n${put('S.host')}`, EDIT, LIBRARY],
    "the failed step's entry in a table": [`local S = { a = 1, b = 8080 }
      for _, name in ipairs { 'a', 'b' } do step(name, function() log(S[name]) if name == 'b' then verify() end end) end`],
    'the failed step around a finished one': [`step('outer', function()\n${put("'x'")} log '8080' verify() end)`],
    'an unchanged read inside the failed step': [`step('outer', function()
      local v = fs.read 'conf'\n${put('v')} fs.exists '8080' verify() end)`],
    'a new item': ["each('l', { 'a' }, function(key) log(key) end)", `sed -i "s/{ 'a' }/{ 'b', 'a' }/" r.lua`],
    'a helper that now also runs outside the step': [`local function f() for _ in pairs { a = 1, b = 2 } do end return 1 end
      if 8080 % 2 == 1 then f() end ${put('f()')}`],
    'a new call of setup': [`if 8080 % 2 == 1 then setup(function() return 'a' end) end
      local v = setup(function() return tostring(fs.exists 'online') end)\n${put('v')}`],
    'a changed setup whose result no step uses': [`setup(function() return 8080 end) ${put("'x'")}`],
    'a renamed variable of setup': [`local a8080 = 1 local v = setup(function() return a8080 end)\n${put('v')}`, 'sed -i s/a8080/b/g r.lua'],
    'the code of a skipped item': ["each('l', { 'a', 'b' }, function(key) if key == 'a' then skip 'no' end log '8080' verify() end)"],
    'a step that the operator has skipped': ["local N = 8080 step('s', function() log(N) verify() end)", `runbook skip @last s --reason no; ${EDIT}`],
    'the default of a variable that was set': [`local v = env('HOME', '8080')\n${put('v')}`],
    'recorded values': [`local v = uuid() .. now() .. random(9) .. env('NONE', 'x') -- 8080\n${put('v')}`],
  };
  for (const [name, [steps, edit = EDIT, files]] of Object.entries(CASES)) {
    test(name, async (t) => {
      const output = await (await corrected(t, steps, edit, files)).exits(0, 'resume');
      assert.match(output, /changed files/);
      assertSilent(output);
    });
  }
});

test('a handle is compared by its own options', async (t) => {
  const server = createServer((_, response) => response.setHeader('content-type', 'application/json')
    .end('{"initialized": true, "sealed": false, "cluster_id": "a"}'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const handle = (name) => `local ${name} = require('vault').server { address = 'http://127.0.0.1:${server.address().port}', timeout = '1m' }
    step('use ${name}', function() assert(${name}) change ':' end)`;
  const project = await corrected(t, `${handle('a')}\n${handle('b')}`, "sed -i '/local b/s/1m/2m/' r.lua");
  assert.match(await project.exits(11, 'resume'), /RB1227 +b.options.timeout has changed since "use b" used it\n/);
});

test('the stop lasts until the edit is reverted or accepted', async (t) => {
  const project = await corrected(t, PORT, `${EDIT}; rm online`);
  assert.match(await project.exits(1, 'resume', '--dry-run'), /PORT has changed[^]*--ANSWER s/);
  await project.exits(11, 'resume');
  assert.match(await project.exits(11, 'resume'), /PORT has changed/);
  await project.sh('git checkout -q r.lua');
  assertSilent(await project.exits(1, 'resume'));
  await project.sh(EDIT);
  assertSilent(await project.exits(1, 'resume', '--reuse', 's', '--dry-run'));
  await project.exits(1, 'resume', '--reuse', 's');
  await project.sh('echo -- >>r.lua');
  assertSilent(await project.exits(1, 'resume') + JSON.stringify(await status(project)));
  await project.sh('sed -i s/8081/8082/ r.lua');
  assert.match(await project.exits(11, 'resume'), /PORT has changed/);
});

test('a terminal shows both values, and asks', async (t) => {
  const project = await corrected(t, PORT, EDIT);
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/PORT has changed from 8080 to 8081/, 'e');
  await terminal.exits(0);
  assert.equal(project.read('out'), '8081');
});

test('a terminal does not show the password in an edited URL', async (t) => {
  const project = await corrected(t, "local DB = 'postgres://u:sesame@h:8080/d'\nstep('s', function() change(': ' .. #DB) end)", EDIT);
  const terminal = new TerminalRun(project, ['resume']);
  await terminal.answer(/DB has changed since/, 'e');
  await terminal.exits(0);
  assert.doesNotMatch(terminal.screen, /sesame/);
});

test('the web UI asks', async (t) => {
  const project = await corrected(t, PORT, EDIT);
  const [server, { run }] = [await serve(project), await status(project)];
  await server.act(run, 'resume');
  await server.shows(run, /PORT has changed[^]*Decide…/);
  await server.act(run, 'resume', '', { 'verdict.1': '--rerun' });
  await server.shows(run, /Succeeded/);
  assert.equal(project.read('out'), '8081');
});

test('a new result stops a terminal before the next step', async (t) => {
  const project = await corrected(t, `local n = step('n', function() return 8080 end)\n${put('n')}
    step('hand over', function() verify() change 'cp out live' end)`, EDIT);
  const terminal = new TerminalRun(project, ['resume', '--rerun', 'n']);
  await terminal.answer(/n has changed since "s" used it/, 'e');
  await terminal.exits(0);
  assert.equal(project.read('live'), '8081');
});

for (const [how, name, flags] of [['renamed_from', "'t', { renamed_from = 's' }", []], ['--same', "'t'", ['--same', 't=s']]]) {
  const rename = `sed -i "s/step('s'/step(${name}/" r.lua`;

  test(`a step that is renamed with ${how} is compared with its former values`, async (t) => {
    const project = await corrected(t, PORT, `${rename}; ${EDIT}`);
    const report = await project.exits(11, 'resume', ...flags);
    assert.match(report, /PORT has changed since "t" used it/);
    await project.applyChange(report);
    assert.equal(project.read('out'), '8081');
  });

  test(`a step that is only renamed with ${how} is current`, async (t) => {
    assertSilent(await (await corrected(t, PORT, rename)).exits(0, 'resume', ...flags));
  });
}

test('the failed step gets the edited default of env', async (t) => {
  const project = await corrected(t, `step('s', function() change('printf ' .. env('NONE', '8080') .. ' >out') verify() end)`, EDIT);
  await project.exits(0, 'resume');
  assert.equal(project.read('out'), '8081');
});

test('an unreached step is compared by its own code, with a note', async (t) => {
  const steps = `local n = attach('conf').size\nif n > 0 then ${put("'8080'")} end`;
  const project = await corrected(t, steps, "sed -i 's/function() change/function()  change/' r.lua; rm online");
  assert.match(await project.exits(1, 'resume'), /could not compare the values and helpers of "s"/);
  assert.match(await project.exits(1, 'resume'), /could not compare the values and helpers of "s"/);
  assert.equal((await project.exits(0, 'show', '@last', '-o', 'json')).match(/values compared/g).length, 1, 'it was compared again');
  await project.sh(`${EDIT}; touch online`);
  assert.match(await project.exits(0, 'resume', '--dry-run'), /the code of "s" has changed.*--ANSWER s/);
  await project.applyChange(await project.exits(11, 'resume'));
  assert.equal(project.read('out'), '8081');
});

for (const [body, cause] of [['n = 1', /takes too long/], ["n = n + 1 pcall(step, 'n' .. n, log)", /more than 1000/]]) {
  test(`an endless evaluation ends: ${body}`, async (t) => {
    const project = await corrected(t, `local n = 0 while attach('conf').absent do ${body} end ${PORT}`, EDIT);
    assert.match(await project.exits(11, 'resume'), cause);
  });
}

for (const [value, code] of [['8081', 11], ['8080', 0]]) {
  test(`a rerun that gives ${value} exits with ${code} if its users cannot be compared in time`, async (t) => {
    const steps = `local port = step('read', function() return fs.read 'port' end)
      while attach('r.lua').absent do end ${put('port')}`;
    const project = await corrected(t, steps, `printf ${value} >port`, { port: '8080' });
    const output = await project.exits(code, 'resume', '--rerun', 'read');
    if (code !== 0) assert.match(output, /the result of "read" has changed since "s" used it/);
  });
}

const COMPUTED = `local name = 'settings'\n${put('require(name).port')}`;
const AFTER_READ = `step('outer', function() for _, name in ipairs(fs.glob 'conf') do
  step(name, function() change 'printf 8080 >out' end)
end step('verify', verify) end)`;

for (const [name, steps, edit] of [
  ['a comment in a library with a computed name', COMPUTED, 'echo " -- ports" >>lib/settings.lua'],
  ['an appended step after a computed require', COMPUTED, `echo "step('last', function() end)" >>r.lua`],
  ['another library than the literal name', `${put("require('settings').host")} local other = require 'other'`, 'echo "return 2" >lib/other.lua'],
  ['a comment after a step that depends on a read', AFTER_READ, 'echo -- >>r.lua'],
  ['an edit after such a step that only checks', AFTER_READ.replace("change 'printf 8080 >out'", "log '8080'"), EDIT],
]) {
  test(`nothing is asked for ${name}`, async (t) => {
    await (await corrected(t, steps, edit, { conf: '', 'lib/other.lua': 'return 1', ...LIBRARY })).exits(0, 'resume');
  });
}

for (const [name, steps, step] of [['a computed require', COMPUTED, 's'], ['a step that depends on a read', AFTER_READ, 'outer/conf']]) {
  test(`after ${name}, --reuse holds until the next edit`, async (t) => {
    const project = await corrected(t, steps, `${EDIT}; rm online`, { conf: '', ...LIBRARY });
    const command = keeping(await project.exits(11, 'resume'));
    assert.equal(flagsOf(command), `--reuse ${step}`);
    await project.follow(1, command);
    await project.exits(1, 'resume');
    await project.sh("sed -i s/8081/8082/ r.lua lib/*");
    await project.exits(11, 'resume');
  });
}

for (const [port, code] of [[8080, 0], [8081, 11]]) {
  test(`a step that has moved out of another is compared: ${port}`, async (t) => {
    const project = await corrected(t, `local PORT = 8080\nstep('outer', function()\n${put('PORT')}\nend)`,
      `sed -i "/^step('outer'/d; /^end)/d; s/8080/${port}/" r.lua`);
    const output = await project.exits(code, 'resume', '--same', 's=outer/s', '--accept-new');
    assert.equal(/PORT has changed since "s" used it/.test(output), code === 11, output);
    assert.doesNotMatch(output, /could not compare/);
  });
}
