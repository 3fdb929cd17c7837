// The checker's findings in `plan`, `run` and `resume`.
import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const HEADER = 'local p = recipe { params = { keep_data = param.boolean { default = true } } }\n';
const WARNING = 'r.lua:2: the recipe has no parameter "keepdata"; did you mean keep_data?';

function create(t, body) {
  const project = new Project(t);
  project.write('r.lua', HEADER + body);
  return project;
}

async function warnings(project) {
  const { stdout } = await project.runbook('status', '@last', '--output', 'json');
  return (JSON.parse(stdout).warnings ?? []).map((warning) => warning.text);
}

test('a finding is in the plan, before the first step, in the last line and in the status', async (t) => {
  const project = create(t, "if not p.keepdata then step('wipe', function() end) end");
  assert.ok((await project.exits(0, 'plan', 'r.lua')).includes(WARNING));
  assert.ok(!project.exists('.runbook'));
  const output = await project.exits(0, 'run', 'r.lua');
  assert.match(output, /keepdata[^]*wipe/);
  assert.ok(output.endsWith(`warning: ${WARNING}\n`), output);
  assert.deepEqual(await warnings(project), [WARNING]);
  assert.equal(await project.exits(0, 'run', 'r.lua', '--output', 'quiet'), '');
});

test('a resume warns of a lost assignment', async (t) => {
  const project = create(t, "local hosts = {}\nstep('find', function() hosts = { 'a' } end)\ngate 'go'\neach('patch', hosts, log)");
  const lost = /warning: r.lua:3: step "find" changes the outer variable "hosts".*Return the value from the step instead\n/;
  assert.match(await project.exits(10, 'run', 'r.lua'), lost);
  assert.match(await project.exits(0, 'resume', '--approve', 'go'), lost);
});

test('a quiet resume keeps the recorded findings', async (t) => {
  const project = create(t, "step('a', function() return p.keepdata end) gate 'go'");
  await project.exits(10, 'run', 'r.lua');
  await project.exits(0, 'resume', '--approve', 'go', '--output', 'quiet');
  assert.deepEqual(await warnings(project), [WARNING]);
});

test('a repair ends the warning, and the failed step is retried', async (t) => {
  const project = create(t, "step('a', function() assert(p.keepdata) end)");
  await project.exits(1, 'run', 'r.lua');
  assert.deepEqual(await warnings(project), [WARNING]);
  project.write('r.lua', `${HEADER}step('a', function() assert(p.keep_data) end)`);
  assert.doesNotMatch(await project.exits(0, 'resume'), /warning/);
  assert.deepEqual(await warnings(project), []);
});

test('a clean check is cached until a library or a called recipe changes', async (t) => {
  const project = create(t, "step('a', function() require 'util'() end)\nrun_recipe 'child'");
  const write = (library, child) => {
    project.write('lib/util.lua', `return function() log(${library}) end`);
    project.write('child.lua', `step('b', function() log(${child}) end)`);
  };
  write('1', '1');
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
  const [name] = readdirSync(project.path('.runbook/checked'));
  assert.equal(statSync(project.path(`.runbook/checked/${name}`)).size, 64);
  write('1, 2', '1');
  assert.match(await project.exits(0, 'run', 'r.lua'), /warning: lib\/util.lua:1: log shows/);
  write('1', '1');
  await project.exits(0, 'run', 'r.lua');
  write('1', '1, 2');
  assert.match(await project.exits(0, 'run', 'r.lua'), /warning: child.lua:1: log shows/);
});

test('guesses, portable libraries and ignored lines get no warning, even if the cache is unwritable', async (t) => {
  const project = create(t, `local function host(options) return options.hsot end
    step('a', function() return host { host = require 'portable' } end)
    log(p.region or 'eu') -- runbook: ignore`);
  project.write('lib/portable.lua', "if _VERSION == 'Lua 5.4' then return utf8, require 'lpeg' end return 'a'");
  project.write('.runbook/checked', '');
  assert.match(await project.exits(3, 'check', 'r.lua'), /4 problems/);
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
});

test('a run shows three findings, and counts the others', async (t) => {
  const project = create(t, 'log(1, 2)\n'.repeat(5));
  await project.exits(0, 'run', 'r.lua');
  assert.deepEqual((await warnings(project)).slice(3), ['and 2 more. To list them: runbook check r.lua']);
});

test('a check that exceeds its limits warns once, and the run continues', async (t) => {
  const project = create(t, `local function unused(x) ${'x.a = { x.b, { x.c } } '.repeat(40_000)} end\nstep('a', function() end)`);
  assert.match(await project.exits(0, 'run', 'r.lua'), /warning: r.lua could not be checked: .*needs more than/);
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
});

test('a host name as the first argument of ssh.run is not suggested as the command', async (t) => {
  for (const command of ["'uptime'", "{ 'uptime' }"]) {
    const project = create(t, `step('a', function() require('ssh').run('web1', ${command}) end)`);
    assert.match((await project.runbook('check', 'r.lua')).output, /did you mean ssh\.host\("web1"\):run/);
    assert.match(await project.exits(1, 'run', 'r.lua'), /hint +to select the host, write ssh\.host/);
  }
  const project = create(t, "step('a', function() require('ssh').run('ls -l', { host = 'web1' }) end)");
  assert.match((await project.runbook('check', 'r.lua')).output, /did you mean \{ "ls", "-l" \}/);
});
