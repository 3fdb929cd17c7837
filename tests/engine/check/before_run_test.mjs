// The checker's findings in `plan`, `run` and `resume`.
import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';

const HEADER = 'local p = recipe { params = { keep_data = param.boolean { default = true } } }\n';
const MISTAKE = 'r.lua:2: RB0206 the recipe has no parameter "keepdata"; did you mean keep_data?';
const WIPE = "step('wipe', function() if not p.keepdata then require('fs').remove 'data' end end)";

function create(t, body) {
  const project = new Project(t);
  project.write('r.lua', HEADER + body);
  return project;
}

test('a mistake rejects a plan, and a run in every output format, before the run exists', async (t) => {
  const project = create(t, WIPE);
  project.write('data', '');
  assert.ok((await project.exits(3, 'plan', 'r.lua')).includes(MISTAKE));
  assert.ok(!project.exists('.runbook'));
  for (const format of ['plain', 'quiet', 'json', 'github']) {
    assert.match(await project.exits(3, 'run', 'r.lua', '--output', format), /RB0209[^]*keepdata[^]*runbook check r\.lua/);
  }
  assert.ok(project.exists('data'));
  assert.ok(!project.exists('.runbook/runs'));
});

test('mistakes that raise no error at run time fail check and run alike', async (t) => {
  for (const [body, expected] of [
    ["local hosts = {}\nstep('find', function() hosts = { 'a' } end)\neach('patch', hosts, log)", /changes the outer variable "hosts"/],
    ["step('back up', function() return nil, 'no backup' end)", /succeeds after this return/],
    ["step('dump', function() require('process').run { 'true', stdout_file = 'dump', check = false } end)", /expect = \{ 0, 1 \}/],
  ]) {
    const project = create(t, body);
    assert.match(await project.exits(3, 'check', 'r.lua'), expected);
    assert.match(await project.exits(3, 'run', 'r.lua'), expected);
  }
});

test('a mistake rejects a resume, a rewind and a restart without changing the run, which can still be cancelled', async (t) => {
  const steps = "\nstep('a', function() end) gate 'go'";
  const project = create(t, steps);
  await project.exits(10, 'run', 'r.lua');
  const status = async () => JSON.parse((await project.runbook('status', '@last', '--output', 'json')).stdout);
  const before = await status();
  project.write('r.lua', HEADER + WIPE + steps);
  for (const command of [['resume'], ['resume', '--from', 'a', '--yes'], ['run', 'r.lua', '--continue'], ['run', 'r.lua', '--restart', '--yes']]) {
    assert.ok((await project.exits(3, ...command)).includes(MISTAKE), command.join(' '));
    assert.equal((await status()).updated, before.updated, command.join(' '));
  }
  await project.exits(0, 'cancel', '@last');
});

test('a clean check is cached until a library, a called recipe or a sourced script changes', async (t) => {
  const project = create(t, "step('a', function() require 'util'() end)\nrun_recipe 'child'");
  const write = (library, child) => {
    project.write('lib/util.lua', `return function() log(${library}) end`);
    project.write('child.lua', `step('b', function() log(${child}) end)`);
  };
  write('1', '1');
  await project.exits(0, 'run', 'r.lua');
  const [name] = readdirSync(project.path('.runbook/checked'));
  assert.equal(statSync(project.path(`.runbook/checked/${name}`)).size, 64);
  write('1, 2', '1');
  assert.match(await project.exits(3, 'run', 'r.lua'), /lib\/util.lua:1: RB0209 log shows/);
  write('1', '1, 2');
  assert.match(await project.exits(3, 'run', 'r.lua'), /child.lua:1: RB0209 log shows/);

  project.write('r.lua', ['a', 'b'].map((step) => `step('${step}', function() require('process').sh 'source env.sh' end)`).join('\n'));
  project.write('env.sh', 'STAMP=1\n');
  await project.exits(0, 'run', 'r.lua');
  project.write('env.sh', 'STAMP=$(date +%s)\n');
  assert.match(await project.exits(3, 'run', 'r.lua'), /env.sh:1 gives STAMP a new value in each call/);
});

test('portable libraries and ignored lines reject no run, even if the cache is unwritable', async (t) => {
  const project = create(t, `step('a', function() return require 'portable' end)
    log(p.region or 'eu') -- runbook: ignore
    if not p.keep_data then run_recipe 'generated' end -- runbook: ignore`);
  project.write('lib/portable.lua', "if _VERSION == 'Lua 5.4' then return utf8, require 'lpeg' end return 'a'");
  project.write('.runbook/checked', '');
  assert.match(await project.exits(3, 'check', 'r.lua'), /2 problems/);
  assert.doesNotMatch(await project.exits(0, 'run', 'r.lua'), /warning/);
});

test('a run lists three mistakes, and counts them all', async (t) => {
  const output = await create(t, 'log(1, 2)\n'.repeat(5)).exits(3, 'run', 'r.lua');
  assert.match(output, /it has 5 mistakes/);
  assert.equal(output.match(/log shows only/g).length, 3);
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
    project.write('r.lua', `${project.read('r.lua')} -- runbook: ignore`);
    assert.match(await project.exits(1, 'run', 'r.lua'), /hint +to select the host, write ssh\.host/);
  }
  const project = create(t, "step('a', function() require('ssh').run('ls -l', { host = 'web1' }) end)");
  assert.match((await project.runbook('check', 'r.lua')).output, /did you mean \{ "ls", "-l" \}/);
});
