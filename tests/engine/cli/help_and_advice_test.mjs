// The help, and what errors print and suggest.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, runbook } from '../../support/project.mjs';
import { TerminalRun } from '../../support/terminal_run.mjs';
import { expectExit } from '../cluster/manual_cluster.mjs';

function withRecipe(t, recipe) {
  const project = new Project(t);
  project.write('r.lua', `local process = require 'process'\n${recipe}`);
  return project;
}

test('the help starts with the everyday options, and hides internals', async (t) => {
  const project = new Project(t);
  const { output } = await expectExit(project.runbook('resume', '-h'), 0, /\nOptions\n[^]*--param[^]*\nRecovery\n +--from.*\n(?: {10}.*\n)* +--rerun/);
  assert.ok(output.split('\nRecovery\n')[0].match(/^ {2}-/gm).length <= 10, output);
  assert.doesNotMatch(output, /--mocks|--if-head|.{101}/);
  assert.doesNotMatch((await project.runbook('--help')).output, /^ +job /m);
  await expectExit(project.runbook('job', '--help'), 0, /--exit-zero/);
  await expectExit(project.runbook('state', '--help'), 0, /state \[KEY\] \[OPTION\]\.{3}\n +runbook state remove KEY/);
});

test('an error prints a long command once', async (t) => {
  for (const call of ["run { 'test', '-e', name }", "sh('test -e ' .. name .. '\\ntrue')"]) {
    const project = withRecipe(t, `local name = 'a-file-with-a-long-name-that-is-missing'\nstep('s', function() process.${call} end)`);
    const { output } = await expectExit(project.runbook('run', 'r.lua'), 1, /Next:.*\n.*\n +runbook resume[^]*runbook skip/);
    assert.equal(output.match(/a-file-with/g).length, 1, output);
  }
});

test('a failed check suggests neither skip nor mark', async (t) => {
  for (const recipe of [
    "step('s', function() fail 'unhealthy' end)",
    "step('s', function() assert(false, 'unhealthy') end)",
    "step('s', function() process.run { 'false', reads = true } end)",
    "step('s', { reads = true }, function() process.run { 'false' } end)",
    "wait_until('s', { timeout = '1ms' }, function() return false end)",
    "each('s', { 1 }, { batches = 1, check = function() process.run { 'false' } end }, function() end)",
  ]) {
    const { output } = await expectExit(withRecipe(t, recipe).runbook('run', 'r.lua'), 1, /Next:.*\n.*\n +runbook resume/);
    assert.doesNotMatch(output, /runbook (skip|mark)/);
  }
});

test('the only open gate needs no name, and a denial in a loop suggests no way around it', async (t) => {
  const project = withRecipe(t, "each('s', { 'a', 'b' }, { jobs = 2, keep_going = true }, function() gate 'go' end)");
  await expectExit(project.runbook('run', 'r.lua'), 10);
  await expectExit(project.runbook('approve', '@last'), 2, /s\/a\/go, s\/b\/go/);
  await expectExit(project.runbook('deny', '@last', 's/a/go'), 0);
  await expectExit(project.runbook('approve', '@last', ''), 2);
  await expectExit(project.runbook('approve', '@last'), 0, /Approved s\/b\/go/);
  await expectExit(project.runbook('approve', '@last'), 2, /not waiting/);
  assert.doesNotMatch((await expectExit(project.runbook('resume'), 1)).output, /runbook (skip|mark)|go \(attempt/);
});

const LOOPS = `local function touch(host) process.run { 'touch', host } end
  each('first', { 'web-eu', 'web1' }, { limit = true }, touch)
  each('second', { 'web-us', 'web2', 'db-primary' }, { limit = true }, touch)`;

test('at a terminal, a mistyped exclusion stops before the loop, and can be corrected', async (t) => {
  const project = withRecipe(t, LOOPS);
  const terminal = new TerminalRun(project, ['run', 'r.lua', '--limit', '!db-primay']);
  await terminal.exits(2);
  assert.match(terminal.screen, /RB1224[^]*Next:.*\n.*\n +.*--limit PATTERN/);
  assert.ok(!project.exists('web-us'));
  await expectExit(project.runbook('resume', '--limit', '!db-primar[y]'), 0);
  assert.deepEqual([project.exists('web-us'), project.exists('db-primary')], [true, false]);
});

test('unattended, a mistyped exclusion stops too, also with JSON output', async (t) => {
  const project = withRecipe(t, LOOPS);
  await expectExit(project.runbook('run', 'r.lua', '--limit', '!web-ap', '-o', 'json'), 2, /RB1224.*!web-ap/);
  assert.ok(!project.exists('web-eu') && !project.exists('web-us'));
});

test('exclusions without a comma stop before the loop, and can be corrected', async (t) => {
  for (const limit of ['!web2:!db-primary', '!web2 !db-primary']) {
    const project = withRecipe(t, LOOPS);
    await expectExit(project.runbook('run', 'r.lua', '--limit', limit), 2, /RB1224[^]*Next:.*\n.*\n +.*--limit PATTERN/);
    assert.ok(!project.exists('web-us'));
    await expectExit(project.runbook('resume', '--limit', '!db-primar[y]'), 0);
    assert.deepEqual([project.exists('web-us'), project.exists('db-primary')], [true, false]);
  }
});

test('an exclusion may belong to an earlier loop, or to a later one if it has brackets', async (t) => {
  for (const limit of ['!web[2],!web-eu', '!web-u[s]']) {
    await expectExit(withRecipe(t, LOOPS).runbook('run', 'r.lua', '--limit', limit), 0, /matches none/);
  }
  await expectExit(withRecipe(t, LOOPS).runbook('run', 'r.lua', '--limit', '!web2'), 2, /excludes no item of first/);
});

test('a missing profile names the runbook.yaml that was passed over', async (t) => {
  const project = new Project(t);
  project.write('.git/HEAD', '');
  project.write('ops/runbook.yaml', '{ version: 1, profiles: { prod: {} } }');
  project.write('ops/r.lua', "step('a', function() end)");
  const run = () => project.start('sh', '-c', 'cd ops && "$0" run r.lua --profile prod', runbook);
  const { output } = await expectExit(run(), 2, /ops\/runbook.yaml is ignored/);
  await project.sh(/mkdir .*/.exec(output)[0]);
  await expectExit(run(), 0);
});

test('hints name the actual mistake', async (t) => {
  for (const [recipe, exit, hint] of [
    ["each('s', { 'a', 'a' }, function() end)", 3, /remove the duplicate/],
    ["step('s', function() require('fs').write('missing/file', '') end)", 1, /parents = true/],
    ["sleep '50ms' -- runbook: ignore", 2, /pass both arguments/],
    ["recipe { needs = { ctl = '>=3' } }", 40, /has no --version option/],
  ]) {
    const project = withRecipe(t, recipe);
    project.install('ctl', 'exit 1');
    await expectExit(project.runbook('run', 'r.lua'), exit, hint);
  }
});

test('recipe_file finds a file that the test lists', async (t) => {
  const project = new Project(t);
  project.write('recipes/templates/a.conf', 'x');
  project.write('recipes/r.lua', "step('s', function() require('fs').read(recipe_file 'templates/a.conf') end)");
  project.write('recipes/r_test.lua', `local test = require 'test'
    test('t', function() test.equal(test.run('r.lua', { files = { 'templates/a.conf' } }).status, 'ok') end)`);
  await expectExit(project.runbook('test'), 0, /1 passed/);
});
