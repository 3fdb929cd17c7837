// A resume with a corrected parameter.
import assert from 'node:assert/strict';
import test from 'node:test';

import { TerminalRun } from '../../../support/terminal_run.mjs';
import { COMMIT } from './checkout.mjs';
import { applying, InputProject } from './project.mjs';

const STEPS = `step('order', function() process.sh 'echo x >>orders' end)
local image = step('build', function() return 'app:' .. p.tag end)
step('deploy', function() fs.write('live', image) end)`;

async function failed(t, steps = STEPS, files = {}) {
  const project = new InputProject(t, `${steps}\nstep('check', function() log(p.site) verify() end)`, files,
    `params = { tag = param.string { default = 'v1' }, site = param.string { default = 'a' } }`);
  project.write('r.lua', `local p = ${project.read('r.lua')}`);
  return project.failAndCorrect({});
}
const commands = (output) => output.match(/runbook (resume|run) .*/g);

test('the report names the users of the old value, and its command finishes the run', async (t) => {
  const project = await failed(t);
  const output = await project.exits(12, 'resume', '-p', 'tag=v 2', '-p', 'site=b');
  assert.match(output, /Finished with the old value: "build"\. A rerun does not undo/);
  assert.doesNotMatch(await project.follow(0, applying(output, ['order'])), /used it|old result|old value/);
  assert.deepEqual([project.read('live'), project.read('orders')], ['app:v 2', 'x\n']);
});

test('a value that no finished step has used repeats nothing', async (t) => {
  const project = await failed(t);
  const output = await project.exits(12, 'resume', '-p', 'site=b');
  assert.doesNotMatch(output, /--rerun|--ANSWER/);
  assert.doesNotMatch(await project.follow(0, commands(output)[0]), /used it/);
});

const DEPLOY = "step('deploy', function() fs.write('live', tag) end)";
for (const [name, steps] of Object.entries({
  setup: `local tag = '' .. setup(function() return { tag = p.tag } end).tag ${DEPLOY}`,
  'a conversion of the result of setup': `local tag = 'v' .. (tonumber(setup(function() return p.tag:sub(2) end)) or 0) ${DEPLOY}`,
  'a comparison with the result of setup': `local tag = setup(function() return p.tag end) == 'v1' and 'v1' or 'v2' ${DEPLOY}`,
  'a wait': `local tag = wait_until('built', function() return p.tag end) ${DEPLOY}`,
  'a read': `step('outer', function() local tag = process.sh { 'printf ' .. p.tag, reads = true }.text ${DEPLOY} verify() end)`,
  'a skip': "step('deploy', function() if p.tag == 'v1' then skip 'current' end fs.write('live', p.tag) end)",
  'a handled failure': `local tag = pcall(step, 'try', function() if p.tag == 'v1' then fail 'no' end end) and 'v2' or 'none' ${DEPLOY}`,
})) {
  test(`the report finds an old value that was used through ${name}`, async (t) => {
    const project = await failed(t, steps);
    assert.match(await project.exits(12, 'resume', '-p', 'site=b'), /No kept step/);
    const output = await project.exits(12, 'resume', '-p', 'tag=v2');
    assert.doesNotMatch(output, /No kept step/);
    assert.doesNotMatch(await project.applyChange(output), /warning/);
    assert.equal(project.read('live'), 'v2');
  });
}

test('a step before the setup that uses the value is not reported', async (t) => {
  const project = await failed(t, `local tag = 'fixed' ${DEPLOY} setup(function() return p.tag end)`);
  assert.match(await project.exits(12, 'resume', '-p', 'tag=v2'), /No kept step/);
});

test('the commands do not name the pipe of a process substitution', async (t) => {
  const project = await failed(t);
  const output = await project.sh(`bash -c 'runbook resume -P <(echo tag=v2) 2>&1; test $? = 12'`);
  assert.match(commands(output)[0], / -P \.\.\./);
  assert.doesNotMatch(commands(output).join(), /dev\/fd/);
});

test('a payment is undecided, and starting over names it', async (t) => {
  const project = await failed(t, "step('pay', function() process.sh('echo ' .. p.tag) end)");
  const output = await project.exits(12, 'resume', '-p', 'tag=v2');
  assert.match(output, /"pay" is outdated; it is not idempotent[^]*--ANSWER pay\n[^]*a new run may repeat "pay"/);
  await project.follow(0, commands(output).at(-1));
});

test('a terminal also asks about the later steps, which may depend on a file', async (t) => {
  const project = await failed(t, `step('build', function() fs.write('out', p.tag) end)
    step('upload', function() change 'cp out live' end)`);
  const terminal = new TerminalRun(project, ['resume', '-p', 'tag=v2']);
  await terminal.answer(/"build" is outdated/, 'e');
  await terminal.answer(/"upload" follows "build"/, 'e');
  await terminal.exits(0);
  assert.doesNotMatch(terminal.screen, /rewound to/);
  assert.equal(project.read('live'), 'v2');
});

const THROUGH_FILE = `step('build', function() fs.write('out', p.tag) end)
  step('order', function() process.sh 'echo x >>orders' end)
  step('upload', function() change 'cp out live' end)`;

test('after a rerun, each kept step has a warning until it is repeated', async (t) => {
  // A change of a file that is compared would stop the rerun.
  const project = await failed(t, THROUGH_FILE.replaceAll(/\bout\b/g, 'node_modules/out'), { 'node_modules/README': '' });
  const rerun = await project.exits(0, 'resume', '-p', 'tag=v2', '--may-change', 'tag', '--rerun', 'build');
  const output = await project.follow(0, /warning: upload: .*old value of tag.*(runbook .*)/.exec(rerun)[1]);
  assert.match(output, /warning: order: /);
  assert.doesNotMatch(output, /warning: upload/);
  assert.equal(project.read('live'), 'v2');
});

test('a terminal does not ask about a typed value that no finished step has used', async (t) => {
  const terminal = new TerminalRun(await failed(t), ['resume', '-p', 'site=b']);
  await terminal.exits(0);
  assert.match(terminal.screen, /site/);
});

test('the command that repeats a payment is complete', async (t) => {
  const project = await failed(t, THROUGH_FILE);
  await project.applyChange(await project.exits(12, 'resume', '-p', 'tag=v2'));
  assert.equal(project.read('live'), 'v2');
});

test('a terminal selects the steps that get the new value', async (t) => {
  const project = await failed(t, THROUGH_FILE);
  const terminal = new TerminalRun(project, ['resume', '-p', 'tag=v2']);
  await terminal.answer(/"build" is outdated/, 'e');
  await terminal.answer(/"order" follows "build"; it is not idempotent/, 'u');
  await terminal.answer(/"upload" follows/, 'e');
  await terminal.exits(0);
  assert.deepEqual([project.read('live'), project.read('orders')], ['v2', 'x\n']);
});

test("a plan's command has the parameter", async (t) => {
  const project = await failed(t);
  const output = await project.exits(0, 'resume', '-p', 'tag=v 2', '--may-change', 'tag', '--dry-run');
  await project.follow(0, commands(output).find((line) => line.includes('--ANSWER build')).replaceAll('--ANSWER', '--rerun'));
  assert.equal(project.read('live'), 'app:v 2');
});

test('the command covers a called recipe', async (t) => {
  const project = await failed(t, "run_recipe('child.lua', { tag = p.tag })", {
    'child.lua': "local p = recipe { params = { tag = param.string {} } } step('s', function() require('fs').write('live', p.tag) end)",
  });
  await project.applyChange(await project.exits(12, 'resume', '-p', 'tag=v2'));
  assert.equal(project.read('live'), 'v2');
});

test('--may-change alone warns, even at a terminal', async (t) => {
  const project = await failed(t);
  const terminal = new TerminalRun(project, ['resume', '-p', 'tag=v2', '--may-change', 'tag']);
  await terminal.exits(0);
  assert.match(terminal.screen, /warning: p.tag has changed since "build" used it/);
  await project.follow(0, commands(terminal.screen).at(-1).replaceAll('--ANSWER', '--rerun'));
  assert.equal(project.read('live'), 'app:v2');
});

for (const [keys, code, live] of [['eue', 0, 'app:v2'], ['u', 0, 'app:v1'], ['x', 12, 'app:v1']]) {
  test(`a terminal continues from the report: ${keys}`, async (t) => {
    const project = await failed(t);
    const terminal = new TerminalRun(project, ['resume', '-p', 'tag=v2']);
    const entries = [/"build" is outdated/, /"order" precedes/, /"deploy" follows/];
    for (const [index, key] of [...keys].entries()) await terminal.answer(entries[index], key);
    await terminal.exits(code);
    assert.equal(project.read('live'), live);
  });
}

for (const users of [1, 10, 20]) {
  test(`the question and the commands each fit on 80 by 30, if ${users} of 20 steps used the value`, async (t) => {
    const step = (_, i) => `step('deploy part ${i + 1}', function() process.sh(': ' .. ${i < users ? 'p.tag' : i}) end)`;
    const project = await failed(t, Array.from({ length: 20 }, step).join('\n'));
    const terminal = new TerminalRun(project, ['resume', '-p', 'tag=v2'], null, { columns: 80, rows: 30 });
    await terminal.shows(/RB0108 {2}tag was[^]*your choice:/);
    assert.doesNotMatch(terminal.screen, /--may-change/);
    terminal.press('x', 'Enter');
    await terminal.shows(/Next:[^]*Keep the old value\.\s+runbook resume[^]*exit 12\./);
  });
}

test('quiet output keeps its error line', async (t) => {
  assert.match(await (await failed(t)).exits(12, 'resume', '-p', 'tag=v2', '-o', 'quiet'), /^error RB0108: tag was/);
});

const RENDER = "step('render', function() change('cp conf out') end)";
const EDITS = {
  'a file': ['printf new >conf', /Also, conf has changed since it was read while "render" ran/],
  'code': ["sed -i 's/cp conf out/printf new >out/' r.lua", /Also, the code of "render" has changed/],
};

async function edited(t, edit) {
  const project = await failed(t, `${RENDER} step('deploy', function() change('echo ' .. p.tag .. ' $(cat out) >live') end)`, { conf: 'old' });
  await project.sh(`rm online; runbook cancel @last; git init -q; git add conf r.lua; ${COMMIT}`);
  await project.failAndCorrect({});
  await project.sh(edit);
  return project;
}

for (const [name, [edit, finding]] of Object.entries(EDITS)) {
  for (const [value, live] of [['tag=v2', 'v2 new\n'], ['site=b', 'v1 new\n']]) {
    test(`${value} and a correction of ${name} are one stop`, async (t) => {
      const project = await edited(t, edit);
      const before = await project.exits(0, 'status', '-o', 'json');
      const report = await project.exits(12, 'resume', '-p', value);
      assert.match(report, finding);
      assert.equal(await project.exits(0, 'status', '-o', 'json'), before);
      assert.doesNotMatch(await project.applyChange(report), /warning/);
      assert.equal(project.read('live'), live);
    });
  }
}

for (const [key, live] of [['e', 'v2 new\n'], ['u', 'v1 old\n']]) {
  test(`a parameter and a file are one plan: ${key}`, async (t) => {
    const project = await edited(t, EDITS['a file'][0]);
    const terminal = new TerminalRun(project, ['resume', '-p', 'tag=v2']);
    await terminal.answer(/Also, conf[^]*"render" is outdated/, key);
    await terminal.answer(/"deploy" is outdated/, key);
    await terminal.exits(0);
    assert.equal(project.read('live'), live);
  });
}

test('a parameter alone names no other correction', async (t) => {
  assert.doesNotMatch(await (await edited(t, ':')).exits(12, 'resume', '-p', 'tag=v2'), /Also|"render" is outdated|--rerun render/);
});
