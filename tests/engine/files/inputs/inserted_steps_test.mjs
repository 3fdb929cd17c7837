// Steps that an edit or a parameter places before finished ones.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';

import { TerminalRun } from '../../../support/terminal_run.mjs';
import { status } from '../../web/server.mjs';
import { checkout, corrected } from './checkout.mjs';
import { applying, planIn } from './project.mjs';

const EDIT = "sed -i 's/if false/if true/' *.lua";
const disabled = (code) => `\nif false then ${code} end\n`;
const ADD = "function() process.sh 'printf x >>out' end";
const NEW = `step('new', ${ADD})`;
const PACK = "step('pack', function() process.sh { 'touch out; cp out live', idempotent = true } end)";
const child = (steps) => ({ 'child.lua': `local process = require 'process'\n${steps}` });
const FINDING = /the recipe now has/;

describe('a resume stops, and its plan runs the new step once', { concurrency: 2 }, () => {
  const CASES = {
    'a step': [disabled(NEW) + PACK],
    'a loop': [`${disabled(`each('new', { 'a' }, ${ADD})`)} each('l', { 'a' }, function() ${PACK} end)`],
    'an item': [`local list = {} ${disabled("list = { 'a' }")} each('new', list, ${ADD})\n${PACK}`],
    'a step inside the failed one': [`step('outer', function() ${disabled(NEW)} ${PACK}\nverify() end)`],
    'a finished step that was moved': [`local function new() ${NEW} end ${disabled('new() new = now')} ${PACK} new()`],
    'a called recipe': [disabled("run_recipe 'child.lua'") + PACK, child(NEW)],
    'a step before a called recipe': [`${disabled(NEW)} run_recipe 'child.lua'`, child(PACK)],
    'a step in a called recipe': ["run_recipe 'child.lua'", child(disabled(NEW) + PACK)],
    'a step at the end of a called recipe': [`run_recipe 'child.lua' ${PACK}`, child(`step('a', function() end) ${disabled(NEW)}`)],
  };
  for (const [name, [steps, files]] of Object.entries(CASES)) {
    test(name, async (t) => {
      const project = await corrected(t, `${steps}\nstep('ship', function() verify() change 'cp live shipped' end)`, EDIT, files);
      const report = await project.exits(11, 'resume');
      assert.match(report, FINDING);
      assert.equal(project.read('shipped'), '');
      assert.doesNotMatch(await project.follow(0, applying(report, ['new'])), /the recipe now has|keep their results/);
      assert.equal(project.read('shipped'), 'x');
      assert.doesNotMatch(await project.exits(0, 'status'), FINDING);
    });
  }
});

describe('no finding', { concurrency: 2 }, () => {
  const CASES = {
    'a step after the finished ones': PACK + disabled(NEW),
    'a new item of two loops': `local list = { 'b' } ${disabled("list = { 'a', 'b' }")} each('l', list, ${ADD}) each('m', list, function() end)`,
    'a parallel branch': `local jobs = { b = function() end } ${disabled(`jobs.a = ${ADD}`)} parallel('p', jobs)`,
    'a renamed step': `local name, old = 'a' ${disabled("name, old = 'b', 'a'")} step(name, { renamed_from = old }, ${ADD})\n${PACK}`,
    'a branch that the session does not take': disabled(`if attach('conf').absent then ${NEW} end`) + PACK,
  };
  for (const [name, steps] of Object.entries(CASES)) {
    test(name, async (t) => assert.doesNotMatch(await (await corrected(t, steps, EDIT)).exits(0, 'resume'), FINDING));
  }
});

test('the stop lasts until --reuse', async (t) => {
  const project = await corrected(t, disabled(NEW) + PACK, `${EDIT}; rm online`);
  for (const flags of [['--dry-run'], [], []]) {
    assert.match(await project.exits(flags.length ? 0 : 11, 'resume', ...flags), /has "new" before "pack"[^]*--ANSWER pack/);
  }
  assert.match((await status(project)).choices[0].command, /--ANSWER pack$/);
  await project.exits(1, 'resume', '--reuse', 'pack');
  await project.sh('echo -- >>r.lua');
  assert.doesNotMatch(await project.exits(1, 'resume') + await project.exits(0, 'status'), FINDING);
});

test('a parameter can enable the step', async (t) => {
  const project = await checkout(t, `if p.on then ${NEW} end ${PACK} step('check', verify)`, {},
    'params = { on = param.boolean { default = false } }');
  await project.sh("sed -i '1s/^/local p = /' r.lua");
  await project.failAndCorrect({});
  assert.match(await project.exits(11, 'resume', '-p', 'on=true', '--may-change', 'on'), FINDING);
});

for (const [key, content] of [['e', 'x'], ['u', '']]) {
  test(`a terminal asks once, before the new step acts: ${key}`, async (t) => {
    const project = await corrected(t, disabled(NEW) + PACK, EDIT);
    const terminal = new TerminalRun(project, ['resume']);
    await terminal.answer(/has "new" before "pack"[^]*r\[e\]run[^]*re\[u\]se/, key);
    await terminal.exits(0);
    assert.deepEqual([project.read('out'), project.read('live')], ['x', content]);
    assert.doesNotMatch(await project.exits(0, 'status'), FINDING);
  });
}

const KEPT_CALL = /has "new" before the finished process\.sh/;
const PACK_ONCE = "step('pack', function() process.sh 'touch out; cp out live'\nverify() end)";

for (const [answer, content] of [['--rerun', 'x'], ['--reuse', '']]) {
  test(`a step before a finished call of the failed one stops until ${answer}`, async (t) => {
    const project = await corrected(t, disabled(NEW) + PACK_ONCE, `${EDIT}; rm online`);
    assert.match(await project.exits(11, 'resume'), KEPT_CALL);
    const command = planIn(await project.exits(11, 'resume')).replace('--ANSWER pack', `${answer} pack`);
    assert.match(await project.follow(1, command), /offline/);
    project.write('online', '');
    await project.exits(0, 'resume');
    assert.deepEqual([project.read('out'), project.read('live')], ['x', content]);
  });
}

for (const [name, steps] of Object.entries({
  'a step before an idempotent call': `${disabled(NEW)} step('pack', function() change 'touch out; cp out live'\nverify() end)`,
  'a step without a side effect before a finished call': disabled("step('new', function() return 1 end)") + PACK_ONCE,
})) {
  test(`${name} of the failed step does not ask`, async (t) => {
    assert.doesNotMatch(await (await corrected(t, steps, EDIT)).exits(0, 'resume'), FINDING);
  });
}

test('a step at the end of a called recipe stops until --reuse', async (t) => {
  const project = await corrected(t, `run_recipe 'child.lua' ${PACK}`, `${EDIT}; rm online`, child(`step('a', function() end) ${disabled(NEW)}`));
  assert.match(await project.exits(11, 'resume'), /has "child\/new" before "pack"/);
  await project.exits(1, 'resume', '--reuse', 'pack');
  await project.sh('echo -- >>r.lua; touch online');
  assert.doesNotMatch(await project.exits(0, 'resume'), FINDING);
});

test('another item does not count as inserted before a finished call', async (t) => {
  const steps = `each('l', { 'a', 'b' }, { keep_going = true }, function(key)
      process.sh 'printf x >>out' if key == 'a' then verify() end end)
    ${disabled('log(1)')}`;
  assert.doesNotMatch(await (await corrected(t, steps, EDIT)).exits(0, 'resume'), FINDING);
});

for (const [name, steps, files, flags = []] of [
  ['through a library', `run_recipe 'child.lua' ${PACK}`,
    { ...child("step('a', function() end) require('more')()"), 'lib/more.lua': `local process = require 'process' return function() ${disabled(NEW)} end` }],
  ['that the resume reaches after it has acted', `step('first', function() change ':' end) run_recipe 'child.lua' ${PACK}`,
    child(disabled(NEW)), ['--rerun', 'first']],
]) {
  test(`a step at the end of a called recipe ${name} stops the resume`, async (t) => {
    const project = await corrected(t, steps, "sed -i 's/if false/if true/' $(find . -name '*.lua')", files);
    assert.match(await project.exits(11, 'resume', ...flags), /has "child\/new" before "pack"/);
  });
}
