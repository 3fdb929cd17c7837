// Tables in print() and log().
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

test('tables are shown in order, with masks and size limits', async (t) => {
  const project = new Project(t, { DB: 'correct-horse' });
  project.write('r.lua', `local p = recipe { params = { db = param.secret { env = 'DB' } } }
    local cycle, long = { 'a', 2, [5] = true, ['a b'] = bigint '7', f = print }, {}
    cycle.self = cycle
    for index = 1, 5000 do long[index] = index end
    local result = step('a', function() return require('process').sh 'echo hi' end)
    gate 'go'
    step('b', function()
      print('cycle', cycle)
      log(p)
      log { result = result }
      log { password = 'hunter2hunter2', url = 'postgres://me:hunter2hunter2@db/shop' }
      log { { name = 'DB_PASSWORD', value = 'hunter2' }, { Key = 'token', Value = 'hunter2' }, { name = 'TAG', value = 'v1' } }
      log { 'mysql', '--password', 'hunter2hunter2', '--user', 'ada', pin = 123456, token_ttl = 60 }
      log { { kind = 'Secret', data = { dsn = 'hunter2' } }, { kind = 'ConfigMap', data = { size = 'big' } } }
      log { { ParameterKey = 'DBPassword', ParameterValue = 'hunter2' }, { ParameterKey = 'Size', ParameterValue = 'small' } }
      log { 'date', '-u', '+%H:%M' }
      log { 'curl', '-sSu', 'ada:hunter2', script = 'curl --user ada:hunter2 localhost' }
      log { 'docker', '-u', '1000:1000', script = 'rsync -u web:site .' }
      log(long)
      log { ('x '):rep(495) .. 'correct-horse' .. (' y'):rep(500) }
      log(setmetatable({}, { __tostring = function() return 'its own text' end }))
    end)`);
  assert.match(await project.exits(0, 'plan', 'r.lua', '--verbose'), /\{ result = /);
  await project.exits(10, 'run', 'r.lua');
  const output = (await project.exits(0, 'resume', '--approve', 'go')) + (await project.exits(0, 'logs', '@last'));
  for (const text of ['{ "a", 2, [5] = true, ["a b"] = 7, f = function, self = {…} }', '{ db = "[secret db]" }',
    'stdout = "hi\\n"', 'password = (redacted)', '"… (2003 bytes) }', 'its own text',
    'value = "v1"', '"--user", "ada", pin = (redacted), token_ttl = 60', 'size = "big"',
    'ParameterValue = "small"', '"+%H:%M"', '"-u", "1000:1000", script = "rsync -u web:site ."']) {
    assert.ok(output.includes(text), `${text}\n${output}`);
  }
  assert.match(output, /\{ 1, 2, 3, .*, … \(4\d{3} more\) \}/);
  assert.doesNotMatch(output, /hunter2|correct|rbsecret/);
});

test('formatting a table does not count toward lua_time', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `recipe { limits = { lua_time = '100ms' } }
    local hosts = {}
    for index = 1, 5000 do hosts['host' .. index] = true end
    step('check', function() for index = 1, 20 do print('checking', index, 'of', hosts) end end)`);
  await project.exits(0, 'run', 'r.lua', '--output', 'quiet');
});

test('a long list is counted, including the items that are not read', async (t) => {
  const project = new Project(t);
  project.write('r.lua', `local list = { last = true }
    for index = 1, 10000 do list[index] = 0 end
    step('show', function() print(list) end)`);
  const [, shown, more] = /\{ ((?:0, )+)… \((\d+) more\) \}/.exec(await project.exits(0, 'run', 'r.lua'));
  assert.equal(shown.length / 3 + Number(more), 10001);
});
