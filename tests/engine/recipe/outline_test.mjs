// What a person can learn about a recipe before it acts: show, --help, plan, doctor and --step.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { Project, runbook, top } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';

function projectWith(t, recipe) {
  const project = new Project(t);
  project.write('r.lua', `local process, state = require 'process', require 'state'\n${recipe}`);
  return project;
}

test('show lists the steps of a recipe, its libraries and the recipes that it calls', async (t) => {
  const project = projectWith(t, `local function later() step('shift 10%', function() process.sh 'touch acted' end) end
    finally(function() step('clean', function() end) end)
    group('db', function() require('tasks').dump('shop') end)
    gate 'go'
    each('hosts', { 'a' }, function() step('drain', function() end) end)
    run_recipe 'child'
    later()`);
  project.write('lib/tasks.lua', "local VERB = 'dump ' return { dump = function(name) step(VERB .. name, function() end) end }");
  project.write('child.lua', "recipe { name = 'ops/child' } sleep('settle', '1s')");
  assert.deepEqual(/Steps in the source.*\n([^]*)\n\nNext/.exec(await project.exits(0, 'show', 'r'))[1].split('\n').map((line) => line.trim()),
    ['db/dump shop', 'go  (gate)', 'hosts  (each)', 'hosts/…/drain', 'ops:child/settle  (sleep)', 'shift 10%']);
  const { steps, outline } = JSON.parse(await project.exits(0, 'show', 'r', '-o', 'json'));
  assert.deepEqual([steps, outline.complete, outline.steps[1]], [[], true, { path: 'go', function: 'gate', site: 'r.lua:5' }]);
  assert.ok(!project.exists('acted') && !project.exists('.runbook'));
});

test('show lists the steps that modules create', async (t) => {
  const project = projectWith(t, `local infra = require('terraform').workspace {}
    infra:approve(step('plan', function() return infra:plan() end))
    infra:approve({}, { name = 'review' })
    require('safe').account({}):propose('upgrade', {})`);
  assert.match(await project.exits(0, 'show', 'r'), /plan\n +approve … +\(gate\)\n +review +\(gate\)\n +upgrade +\(group\)\n\nNext/);
});

test('show says if it may have missed steps', async (t) => {
  for (const code of [
    "for _, f in ipairs { function() gate 'a' end, function() gate 'b' end } do f() end",
    "run_recipe(env 'CHILD')", "run_recipe 'r'", "run_recipe 'missing'", "require(env 'LIBRARY')",
    "local f = env 'X' and gate or manual; f 'a'",
  ]) assert.match(await projectWith(t, code).exits(0, 'show', 'r'), /This list may be incomplete: .*r.lua:2/, code);
});

test('--help after a recipe describes the recipe', async (t) => {
  const project = projectWith(t, "recipe { params = { tag = param.string { help = 'the image tag' } } } gate 'go'");
  const page = await project.exits(0, 'show', 'r');
  for (const args of ['run r.lua --help', 'run -h -p tag=1 r', 'plan r -o markdown --help', 'r.lua --help']) {
    assert.ok((await project.exits(0, ...args.split(' '))).startsWith(page), args);
  }
  assert.match(await project.exits(0, 'run', '--help'), /--fresh/);
  assert.match(await project.exits(0, 'run', 'missing', '--help'), /recipe "missing" not found/);
  assert.ok(!project.exists('.runbook'));
});

test('show, run and doctor suggest the same installed recipe', async (t) => {
  const project = new Project(t);
  project.write('usr/share/runbook/recipes/shop/boot.lua', "gate 'go'");
  await project.sh(`mkdir usr/bin work; cp '${runbook}' usr/bin/runbook`);
  for (const command of ['show', 'run', 'doctor']) {
    assert.match(await project.sh(`cd work; ! ../usr/bin/runbook ${command} boot 2>&1`), /did you mean "?recipes\/shop\/boot.lua/);
  }
});

test('a plan that stops names each remaining step once, and has the details with --verbose', async (t) => {
  const names = Array.from({ length: 20 }, (_, index) => `step ${index}`);
  const project = projectWith(t, `if env('NEVER', '') ~= '' then gate 'passed' end
    local found = step('create', function()
      state.put('note', 'saved value')
      process.sh 'touch file'
      return require('fs').exists 'file' and {} or nil
    end)
    log(found.name)
    gate 'go'
    ${names.map((name) => `step('${name}', function() process.run { 'a' } process.run { 'b' } end)`).join('\n')}`);
  const brief = await project.exits(0, 'plan', 'r');
  assert.ok(brief.includes(`plan):\n  go\n${names.map((name) => `  ${name}: process.run\n`).join('')}\n`), brief);
  assert.doesNotMatch(brief, /saved value|attempt to index/);
  assert.match(await project.exits(0, 'plan', 'r', '--verbose'), /saved value[^]*attempt to index[^]*step 19 .*process.run b/);
});

test('doctor checks a tool that only one value of a parameter needs', async (t) => {
  const project = projectWith(t, `recipe {
    params = { local_node = param.boolean { default = true } }, needs = { absent_tool = { version = '*', when = { local_node = true } } } }`);
  assert.match(await project.exits(40, 'doctor', 'r'), /absent_tool/);
  await project.exits(0, 'doctor', 'r', '-p', 'local_node=false');
  await project.exits(0, 'run', 'r');
  project.install('docker', '[ "$1" = --version ] && echo "Docker version 27.0.1" && exit; echo "Cannot connect to the Docker daemon" >&2; exit 1');
  project.write('coophive/.env', '');
  const boot = ['doctor', join(top, 'recipes/coophive/boot.lua'), '-p', 'coophive=coophive'];
  assert.match(await project.exits(40, ...boot), /WRONG .*Cannot connect to the Docker daemon/);
  await project.exits(0, ...boot, '-p', 'node=running');
});

test('--step and --until name the step, and the project state needs no confirmation', async (t) => {
  const project = projectWith(t, "step('pay', function() state.put('k', 1) process.sh 'true' end) step('b', function() end)");
  const terminal = new TerminalRun(project, ['run', 'r', '--step', '--until', 'pay']);
  await terminal.answer(/next: pay \(step\)/, 'y');
  await terminal.answer(/next call in pay:\n.*true/, 'y');
  await terminal.exits(0);
  assert.match(await project.exits(0, 'resume', '--until', 'b'), /--until was pay and/);
});
