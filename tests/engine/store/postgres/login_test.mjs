// Logging in to a server that requires TLS and SCRAM passwords, as a managed database does.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { after, test } from 'node:test';

import { Project, runbook } from '../../../support/project.mjs';
import { waitUntil } from '../../../support/wait.mjs';
import { startPostgres } from '../../../support/postgres.mjs';
import { serve, writeJob } from '../../web/server.mjs';

const PASSWORD = "it's a $ecret";
const HOLD = "step('hold', function() sh 'touch began; until [ -e go ]; do sleep .1; done; echo done >>effects' end)";
const hba = ['host all postgres samenet trust', 'hostssl all all samenet scram-sha-256', 'host all all samenet reject'];
const db = await startPostgres({ after }, { roles: [], hba });
const URL = `postgres://${db.host}:${db.port}/${db.name}?sslmode=verify-full`;
const keys = new Project({ after });
await keys.sh(`for name in server other; do
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$name -addext subjectAltName=IP:${db.host} -keyout $name.key -out $name.crt
  done
  cp server.* '${db.server.directory}/data'; cd '${db.server.directory}/data'; chown --reference=. server.*`);
await db.sql('ALTER SYSTEM SET ssl = on');
await db.restart();

const setPassword = (role, password) => db.sql(`ALTER ROLE ${role} PASSWORD $p$${password}$p$`);
const disconnect = (role) => db.sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '${role}'`);

async function checkout(t, role, recipe = "step('one', function() end)") {
  await db.addRole(role);
  await setPassword(role, PASSWORD);
  const project = db.checkout(t, role, { RUNBOOK_STATE: undefined, RUNBOOK_PROJECT: role, RUNBOOK_STATE_USER: role, RUNBOOK_STATE_PASSWORD: PASSWORD });
  project.write('runbook.yaml', `version: 1\nstate: ${URL}&sslrootcert=db%20ca.pem\n`);
  project.write('db ca.pem', keys.read('server.crt'));
  writeJob(project, recipe);
  return project;
}

function useTokenFile(project) {
  Object.assign(project.env, { RUNBOOK_STATE_PASSWORD: '', RUNBOOK_STATE_PASSWORD_COMMAND: 'cat "$RUNBOOK_STATE_USER.token"' });
  project.write(`${project.env.RUNBOOK_STATE_USER}.token`, `${PASSWORD}\n`);
}

async function exits(code, running) {
  const result = await running;
  assert.equal(result.code, code, result.output);
  assert.ok(!result.output.includes(PASSWORD), result.output);
  return result.output;
}

test("commands and services inherit PG* but not the store's login, also in a run of the web UI", async (t) => {
  const project = await checkout(t, 'inherits', `
    step('command', function() sh 'env >command.env; cat leaked' end)
    step('service', function()
      require('service').start { 'sh', '-c', 'env >service.env; echo up; sleep 600', name = 'idle', ready = { log = 'up' } }
    end)
    finally(function() require('service').stop 'idle' end)`);
  Object.assign(project.env, { PGUSER: 'shop', PGPASSWORD: 'shop-password', RUNBOOK_STATE_CA: keys.read('server.crt') });
  fs.rmSync(project.path('db ca.pem'));
  project.write('leaked', PASSWORD);
  const server = await serve(project);
  const { run, body } = await server.submit({ action: 'run', recipe: 'job.lua' });
  assert.ok(run, body);
  await server.shows(run, /Succeeded/);
  for (const file of ['command.env', 'service.env']) {
    assert.doesNotMatch(project.read(file), /RUNBOOK_STATE_/);
    assert.match(project.read(file), /^PGPASSWORD=shop-password$/m);
  }
  assert.match(await exits(0, project.runbook('logs', run, 'command')), /\[secret RUNBOOK_STATE_PASSWORD\]/);
});

test('a default password may appear in arguments and results', async (t) => {
  const project = await checkout(t, 'trivial', "output { said = step('a', function() sh 'echo postgres trivial' return 'postgres trivial' end) }");
  for (const password of ['postgres', 'trivial']) {
    await setPassword('trivial', password);
    Object.assign(project.env, { RUNBOOK_STATE_PASSWORD: `${password}\n`, PGPASSWORD: password });
    assert.match(await exits(0, project.runbook('run', 'job.lua')), /said: postgres trivial/);
  }
});

test('a run names a rejected login, and continues when the password command prints the new password', async (t) => {
  const project = await checkout(t, 'rotated', HOLD);
  useTokenFile(project);
  project.env.RUNBOOK_LEASE_DURATION = '5s';
  const session = project.start(runbook, 'run', 'job.lua');
  await waitUntil(() => project.exists('began'), { process: session });
  await setPassword('rotated', 'second-token');
  await disconnect('rotated');
  await waitUntil(() => /warning: .* rejected the login: .*password authentication failed/.test(session.output), { process: session });
  project.write('rotated.token', 'second-token');
  project.write('go', '');
  await exits(0, session.ended);
  assert.deepEqual(project.lines('effects'), ['done']);
});

test('an outage runs the password command again only if the password has changed meanwhile', async (t) => {
  const project = await checkout(t, 'patient');
  useTokenFile(project);
  project.env.RUNBOOK_STATE_PASSWORD_COMMAND += '; echo read >>reads';
  await setPassword('patient', 'second-token');
  await db.stop();
  const session = project.start(runbook, 'run', 'job.lua', '--continue');
  await waitUntil(() => session.output.includes('retrying'), { process: session });
  const reads = project.lines('reads');
  project.write('patient.token', 'second-token');
  await db.start();
  await exits(0, session.ended);
  assert.deepEqual(reads, ['read']);
});

test('after a kill, the reaper logs in and releases the lease', async (t) => {
  const project = await checkout(t, 'killed', HOLD);
  useTokenFile(project);
  const session = project.start(runbook, 'run', 'job.lua');
  await waitUntil(() => project.exists('began'), { process: session });
  const leases = () => db.sql("SELECT count(*) FROM runbook.run_lease l JOIN runbook.run r ON r.id = l.run WHERE r.role = 'killed' AND owner IS NOT NULL");
  assert.equal(await leases(), '1');
  session.child.kill('SIGKILL');
  await waitUntil(async () => (await leases()) === '0');
});

test('a failing password command is reported without its output', async (t) => {
  const project = await checkout(t, 'failing');
  useTokenFile(project);
  const runs = (code, env) => {
    Object.assign(project.env, env);
    return exits(code, project.runbook('runs'));
  };
  for (const [command, problem, timeout = '1m'] of [
    ['cat *.token; cat *.token >&2; exit 3', 'exited with status 3'],
    ['true', 'printed nothing'],
    ['cat *.token *.token', 'printed several lines'],
    ['seq 100000; sleep 600', 'printed more than 64 KiB'],
    ['sleep 600', 'did not finish within 200ms', '200ms'],
  ]) {
    const output = await runs(50, { RUNBOOK_STATE_PASSWORD_COMMAND: command, RUNBOOK_STATE_PASSWORD_TIMEOUT: timeout });
    assert.match(output, new RegExp(`RB5007.*cannot get the password.*${problem}`));
  }
  assert.match(await runs(2, { RUNBOOK_STATE_PASSWORD_TIMEOUT: '5' }), /must be a duration/);
  assert.match(await runs(2, { RUNBOOK_STATE_PASSWORD: PASSWORD }), /both .* are set/);
});

test('the CA file is relative to the project root, and RUNBOOK_STATE_CA overrides it', async (t) => {
  const project = await checkout(t, 'verified');
  await project.sh(`git init -q; mkdir below; cd below; '${runbook}' run ../job.lua
    cp '../db ca.pem' here.pem; '${runbook}' runs --state '${URL}&sslrootcert=here.pem'`);
  assert.match(await exits(50, project.runbook('runs', '--state', URL)), /root certificate.*\nhint: .*sslrootcert=FILE/);
  const otherName = `${URL.replace(db.host, 'db.test')}&hostaddr=${db.host}&sslrootcert=below/here.pem`;
  assert.match(await exits(50, project.runbook('runs', '--state', otherName)), /hint: .*host name/);
  for (const ca of [keys.read('other.crt'), keys.path('other.crt')]) {
    project.env.RUNBOOK_STATE_CA = ca;
    const output = await exits(50, project.runbook('run', 'job.lua', '--continue'));
    assert.match(output, /certificate verify failed.*\nhint: .*sslrootcert=FILE/);
    assert.doesNotMatch(output, /retrying/);
  }
});

test('a job connects with the CA from its definition', async (t) => {
  const project = await checkout(t, 'scheduled');
  project.write('runbook.yaml', `${project.read('runbook.yaml')}clusters:
  prod: { image: x, nomad: { address: 'http://127.0.0.1:1' }, secrets: { RUNBOOK_STATE_KEY: runbook/key } }`);
  await project.sh('git init -q; git add job.lua runbook.yaml');
  const print = () => project.runbook('run', 'job.lua', '--on', 'prod', '--schedule', '@daily', '--print');
  const { stdout, output } = await print();
  assert.ok(stdout, output);
  const [{ Env, Config }] = JSON.parse(stdout).Job.TaskGroups[0].Tasks;
  const job = db.checkout(t, 'scheduled', { ...Env, RUNBOOK_STATE_USER: 'scheduled', RUNBOOK_STATE_PASSWORD: PASSWORD });
  Object.assign(job.env, { HOME: job.root, TMPDIR: job.root, RUNBOOK_WORKSPACE: job.path('work'), RUNBOOK_JOB: 'nightly/periodic-1800000000' });
  await db.stop();
  const session = job.start(runbook, ...Config.args);
  await waitUntil(() => session.output.includes('Connection refused'), { process: session });
  await db.start();
  assert.match(await exits(0, session.ended), /retrying[^]*one/);

  for (const [addition, problem] of [[keys.read('server.key'), /no private key/], [keys.read('other.crt').repeat(100), /100 KiB/]]) {
    project.write('db ca.pem', keys.read('server.crt') + addition);
    assert.match(await exits(2, print()), problem);
  }
});

test('an unattended start waits for a database that is down, but not for a rejected login', async (t) => {
  const project = await checkout(t, 'nightly');
  await db.stop();
  assert.doesNotMatch(await exits(50, project.runbook('run', 'job.lua')), /retrying/);
  const session = project.start(runbook, 'run', 'job.lua', '--once-for', 'tonight');
  project.env.RUNBOOK_LEASE_OUTAGE = '1s';
  assert.match(await exits(50, project.runbook('run', 'job.lua', '--continue')), /RB5007.*Connection refused/);
  await waitUntil(() => session.output.includes('Connection refused'), { process: session });
  await db.start();
  assert.match(await exits(0, session.ended), /retrying for up to 1m/);

  Object.assign(project.env, { RUNBOOK_LEASE_OUTAGE: '', RUNBOOK_STATE_PASSWORD: 'mistaken' });
  const output = await exits(50, project.runbook('run', 'job.lua', '--continue'));
  assert.match(output, /rejected the login.*\nhint: .*RUNBOOK_STATE_PASSWORD/);
  assert.doesNotMatch(output, /retrying/);
});
