// stdin_file and stdout_file with real tools. Needs root, and a network namespace without an outside route.
// The case for kubectl.exec is in tests/modules/kubectl/exec_test.mjs.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { startHost } from '../modules/ssh/planning.mjs';
import { startPostgres } from '../support/postgres.mjs';
import { cache, Project, runbook } from '../support/project.mjs';
import { waitUntil } from '../support/wait.mjs';
import { assertCopied, HOLD, writeRecipe } from './streams.mjs';
import * as docker from './systems/docker.mjs';

/** Runs r.lua, kills runbook when the command is held, and releases the command. */
async function killWhenHeld(project) {
  const session = project.start(runbook, 'run', 'r.lua');
  await waitUntil(() => project.exists('held'), { process: session });
  session.child.kill('SIGKILL');
  await session.ended;
  project.write('released', '');
}

const DUMPS = {
  'as a local read': { runner: 'process.run', reads: true, dumps: 2 },
  'as a read over ssh': { runner: 'host:run', reads: true, dumps: 2 },
  'as a once command over ssh': { runner: 'host:run', reads: false, dumps: 1 },
};

for (const [name, { runner, reads, dumps }] of Object.entries(DUMPS)) {
  test(`pg_dump -Fc ${name} is killed and resumed, and restores to equal data`, async (t) => {
    const source = await startPostgres(t, { init: false });
    const copy = await source.database('restored');
    await source.sql('CREATE TABLE item AS SELECT n, sha512(n::text::bytea) AS data FROM generate_series(1, 40000) n');
    const project = new Project(t);
    await startHost(project);
    const tree = join(cache, 'debian/postgres/usr/lib');
    const programs = `LD_LIBRARY_PATH=$(echo ${tree}/*-linux-gnu) ${tree}/postgresql/15/bin`;
    project.install('pg_restore', `${programs}/pg_restore "$@"`);
    project.install('pg_dump', `cd ${project.root}; echo ran >>ledger
      ${programs}/pg_dump "$@" | { head -c 1500000; ${HOLD}; cat; }`);
    writeRecipe(project, `local host = ssh.host 'server'
      step('dump', function() ${runner} { 'pg_dump', '-Fc', '${source.url('postgres')}', reads = ${reads}, stdout_file = 'dump' } end)
      step('restore', function() ${runner} { 'pg_restore', '-1', '-d', '${copy.url('postgres')}', stdin_file = 'dump' } end)`);
    project.write('dump', 'earlier');
    await killWhenHeld(project);
    assert.equal(project.read('dump'), 'earlier');
    await project.exits(0, 'resume');
    const summary = `SELECT count(*), md5(string_agg(item::text, '' ORDER BY n)) FROM item`;
    assert.equal(await copy.sql(summary), await source.sql(summary));
    assert.equal(project.lines('ledger').length, dumps);
    assert.equal(await project.sh('find home -size +100k'), '');
  });
}

test('a full disk is reported, and keeps the earlier file', async (t) => {
  const project = new Project(t);
  writeRecipe(project, `step('dump', function() process.sh { 'cat in || true', reads = true, stdout_file = 'disk/out' } end)`);
  project.install('fill', `set -e; mkdir disk; mount -t tmpfs -o size=1m disk disk; echo earlier >disk/out
    ${runbook} run r.lua 2>report || echo "exit $?"; ls -A disk; cat disk/out
    mount -o remount,size=4m disk; ${runbook} resume >&2; cp disk/out out`);
  assert.equal(await project.sh('unshare --mount fill'), 'exit 1\nout\nearlier');
  assert.match(project.read('report'), /RB0618.*disk\/out: No space left on device/);
  assertCopied(project, 'out');
});

test('docker streams binary data, and an interrupted transfer is unknown', async (t) => {
  const { env } = await docker.start(new Project(t));
  const project = new Project(t, env);
  project.write('compose.yaml', 'services: {job: {image: "box:1", network_mode: none}}\n');
  writeRecipe(project, `step('s', function()
    docker.run { 'box:1', 'cat', network = 'none', stdin_file = 'in', stdout_file = 'out' }
    assert(not pcall(docker.run, { 'box:1', 'sh', '-c', 'echo part; exit 3', network = 'none', stdout_file = 'out' }))
    assert(select(2, pcall(docker.run, { 'box:1', 'true', flags = { '-t' }, stdout_file = 'out' })).code == 'RB0306')
    require('compose').run { 'run', '--rm', 'job', 'cat', project = 'streams', stdin_file = 'in', stdout_file = 'composed' }
  end)`);
  await project.exits(0, 'run', 'r.lua');
  for (const name of ['out', 'composed']) assertCopied(project, name);
  for (const [option, path] of Object.entries({ stdin_file: 'in', stdout_file: 'out' })) {
    const killed = new Project(t, env);
    writeRecipe(killed, `step('s', function() docker.run { 'box:1', 'sh', '-c', 'cd /project; ${HOLD}; wc -c',
      volumes = { '${killed.root}:/project' }, network = 'none', ${option} = '${path}' } end)`);
    await killWhenHeld(killed);
    assert.match(await killed.exits(11, 'resume'), new RegExp(`exited with status 0[^]*${option}`));
    assert.ok(!killed.exists('out'));
  }
});

test('the Terraform state reaches its file, but no log or plan', async (t) => {
  const project = new Project(t, { PATH: `${join(cache, 'bin')}:${process.env.PATH}`, CHECKPOINT_DISABLE: '1' });
  project.write('main.tf', 'output "licence" {\n  value = "AB-1234"\n  sensitive = true\n}\n');
  await project.sh('terraform init; terraform apply -auto-approve');
  writeRecipe(project, `local infra = require('terraform').workspace {}
    step('s', function()
      infra:run { 'show', '-json', reads = true }
      infra:run { 'output', '-json', reads = true }
      fs.write('written', infra:run { 'state', 'pull', reads = true }.stdout)
      infra:run { 'state', 'pull', reads = true, stdout_file = 'streamed' }
    end)`);
  const plan = await project.exits(0, 'plan', 'r.lua', '-o', 'markdown');
  assert.match(plan, /state pull > streamed/);
  await project.exits(0, 'run', 'r.lua');
  assert.doesNotMatch(plan + (await project.exits(0, 'logs')), /AB-1234/);
  for (const name of ['written', 'streamed']) assert.match(project.read(name), /AB-1234/);
});

test('aws.call streams an S3 object in both directions, and does not pass it on as text', async (t) => {
  const project = new Project(t, { PATH: `${join(cache, 'bin')}:${process.env.PATH}` });
  await project.serveReal('moto_server.sh');
  Object.assign(project.env, Object.fromEntries(project.lines('environment').map((line) => line.split('='))));
  writeRecipe(project, `local aws = require 'aws'
    step('copy', function()
      aws.call { 's3', 'mb', 's3://dumps' }
      aws.call { 's3', 'cp', '-', 's3://dumps/a', stdin_file = 'in' }
      aws.call { 's3', 'cp', 's3://dumps/a', '-', reads = true, stdout_file = 'out' }
    end)
    step('read', function() fs.write('text', aws.call { 's3', 'cp', 's3://dumps/a', '-', reads = true }.text) end)`);
  assert.match(await project.exits(1, 'run', 'r.lua'), /RB0617/);
  assertCopied(project, 'out');
  assert.ok(!project.exists('text'));
});
