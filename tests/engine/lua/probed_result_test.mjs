// The option `decode` for a command whose result comes from a module's probe.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

function create(t, script, fields, use) {
  const project = new Project(t);
  project.write('lib/orders.lua', `local M = { probe = {} }
    --- Creates an order.
    --- Effect: once
    --- @return any
    function M.create()
      return require('process').run { 'sh', '-c', [[${script}]], decode = 'json', as = 'orders.create' }.value
    end
    function M.probe.create()
      return require('fs').exists 'made' and outcome.done { code = 0, stderr = '', ${fields} } or outcome.not_done()
    end
    return M`);
  project.write('r.lua', `local orders = require 'orders'
    output { id = step('order', function() local value = orders.create() return ${use} end) }`);
  return project;
}

for (const [name, fields, expected] of [
  ['stdout is decoded', `stdout = '{"$id":1}'`, /^id: 1$/m],
  ["the probe's own value is kept", `stdout = 'text', value = { ['$id'] = 2 }`, /^id: 2$/m],
]) {
  test(name, async (t) => {
    const project = create(t, 'echo x >>made; exit 1', fields, "value and value['$id']");
    assert.match(await project.exits(0, 'run', 'r.lua'), expected);
    assert.equal(project.read('made'), 'x\n');
  });
}

for (const [name, fields, problem] of [['invalid', "stdout = 'text'", /the recovered output/], ['truncated', "stdout = '12', truncated = true", /truncated/]]) {
  test(`${name} output fails the step, and the command is not repeated`, async (t) => {
    const project = create(t, 'echo x >>made; exit 1', fields, "value and value['$id']");
    assert.match(await project.exits(1, 'run', 'r.lua'), problem);
    assert.match(await project.exits(1, 'resume'), /the result of the command has no value/);
    assert.equal(project.read('made'), 'x\n');
  });
}

for (const [result, code] of [['{"id":1}', 1], ['[1]', 1], ['{"value":{"id":1}}', 0], ['{}', 0]]) {
  test(`a call that is marked with ${result} ${code ? 'fails' : 'finishes'} its step`, async (t) => {
    const project = new Project(t);
    project.write('r.lua', "step('order', function() return require('process').sh { 'kill -9 $$', decode = 'json' }.value end)");
    await project.exits(11, 'run', 'r.lua');
    await project.exits(0, 'mark', '@last', 'order', 'call-done', '--result', result, '--reason', 'checked');
    assert.equal(/the result of the command has no value/.test(await project.exits(code, 'resume')), code === 1);
  });
}

for (const flags of [[], ['--result', '{}'], ['--result', '{"id":1}']]) {
  test(`after call-done ${flags.join(' ')}, the mark and the failure show the form of the result`, async (t) => {
    const project = new Project(t);
    project.write('r.lua', `output { id = step('order', function()
      return require('process').sh { 'kill -9 $$', decode = 'json' }.value.id end) }`);
    const mark = (...more) => project.exits(0, 'mark', '@last', 'order', 'call-done', '--reason', 'checked', ...more);
    await project.exits(11, 'run', 'r.lua');
    assert.match(await mark(...flags), /--result '\{"value": OUTPUT\}'/);
    assert.match(await project.exits(1, 'resume'), /\{"value":\s+OUTPUT\}[^]*call-done --result JSON/);
    assert.doesNotMatch(await mark('--result', '{"value":{"id":7}}'), /OUTPUT/);
    assert.match(await project.exits(0, 'resume'), /^id: 7$/m);
  });
}

test('a crash test prints the error of the resumed run, and no guess', async (t) => {
  const project = create(t, `touch made; echo '{"id":1}'`, "stdout = ''", 'value.id');
  project.write('r_test.lua', `local test = require 'test'
    test('orders', function() test.run('r.lua', { calls = { process = test.real } }) end)`);
  const output = await project.exits(1, 'test', 'r_test.lua', '--crash', '--cut', '1');
  assert.match(output, /status: expected "ok", found "failed" in step "order"\s+RB\d+: .*attempt to index/);
  assert.doesNotMatch(output, /not restored/);
});
