// The functions of stdlib/cluster/nomad.lua on a real cluster, with shell scripts in place of `runbook job`.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { join, relative } from 'node:path';
import { describe, test } from 'node:test';

import { Project, top } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { allocations, api, drain, CLUSTER_WAIT, OPERATOR, putVariable, taskPatch, waitForAllocation } from './nomad.mjs';

const RECIPE = `local fs, json, launcher = require 'fs', require 'json', require 'cluster.nomad'
step('call', function()
  local call = json.decode(fs.read 'call.json')
  local ok, result = pcall(launcher[call.name], call.cluster, call.job)
  if not ok then result = { error = ('%s %s; %s'):format(result.code, result.message, result.hint) } end
  fs.write('result.json', json.encode(result))
end)`;
const NO_RETRIES = { ReschedulePolicy: { Attempts: 0 } };

const script = (text, group) => taskPatch({ Config: { command: '/bin/sh', args: ['-c', text] } }, group);

class Launcher extends Project {
  constructor(t, settings = {}) {
    super(t, OPERATOR);
    fs.cpSync(join(top, 'stdlib/cluster'), this.path('lib/cluster'), { recursive: true });
    this.write('runbook.yaml', 'version: 1\n');
    this.write('call.lua', RECIPE);
    const nomad = { namespace: 'ops', driver: 'raw_exec', ...settings.nomad };
    this.cluster = { name: 'prod', root: this.root, grace_seconds: 20, patch: script('exec sleep 600'), ...settings, nomad };
    this.job = { name: this.id, arguments: ['job'], env: {}, project: 'test' };
    this.defer(() => api('DELETE', `job/${this.id}?purge=true`));
  }

  async call(name) {
    this.write('call.json', JSON.stringify({ name, cluster: this.cluster, job: this.job }));
    const { code, output } = await this.runbook('run', 'call.lua');
    assert.equal(code, 0, output);
    return JSON.parse(this.read('result.json'));
  }

  async submit() {
    assert.deepEqual(await this.call('submit'), {});
    return this;
  }

  /** Waits for a state and a reason. A job that has ended must not come back, so 'ended' is final. */
  async reaches(state, reason = /^/) {
    let seen;
    await waitUntil(async () => {
      seen = await this.call('inspect');
      return seen.error || seen.state === 'ended' || (seen.state === state && reason.test(seen.reason));
    }, { ...CLUSTER_WAIT, describe: () => JSON.stringify(seen) });
    assert.ok(seen.state === state && reason.test(seen.reason), JSON.stringify(seen));
    return seen;
  }
}

describe('the launcher', { concurrency: 4 }, () => {
  test('check names the invalid setting, and never its value', async (t) => {
    const invalid = [
      ['nomad.adress', { nomad: { adress: 'hunter2' } }],
      ['nomad.address', { nomad: { address: 'https://alice:hunter2@127.0.0.1' } }],
      ['nomad.datacenters', { nomad: { datacenters: 'dc1' } }],
      ['nomad.driver', { nomad: { driver: 'java' } }],
      ['image', { nomad: { driver: 'docker' } }],
      ['image', { image: 'runbook:1' }],
      ['resources.memory', { resources: { memory: '1Gi' } }],
      ['secrets.A', { secrets: { A: 'hunter2' } }],
      ['secrets.A', { secrets: { A: 'a" }}/hunter2' } }],
      ['patch', { patch: { ID: 'other' } }],
      ['patch', { patch: { Job: { Priority: 70 } } }],
      ['patch', { patch: { TaskGroups: [{ Count: 2 }] } }],
      ['patch', { patch: { TaskGroups: [1] } }],
    ];
    for (const [key, settings] of invalid) {
      const { error } = await new Launcher(t, settings).call('check');
      assert.ok(error?.includes(` clusters.prod.${key} `) && !error.includes('hunter2'), `${key}: ${error}`);
    }
    assert.deepEqual(await new Launcher(t).call('check'), { place: `Nomad at ${OPERATOR.NOMAD_ADDR}, namespace ops` });
  });

  test('submit and remove are idempotent', async (t) => {
    const launcher = new Launcher(t);
    assert.deepEqual(await launcher.call('remove'), {});
    assert.deepEqual(await launcher.call('inspect'), { state: 'missing' });
    await launcher.submit();
    assert.match((await launcher.reaches('running')).node, /^client-[12]$/);
    launcher.job.env.CHANGED = 'yes';
    await launcher.submit();
    assert.equal((await api('GET', `job/${launcher.id}`)).Version, 0);
    assert.deepEqual([await launcher.call('remove'), await launcher.call('remove')], [{}, {}]);
    await launcher.reaches('ended', /^the job was stopped$/);
  });

  test('environment variables and secrets arrive unchanged', async (t) => {
    const values = ['', ' a "b" \'c\' #d\\n ', '${NOMAD_JOB_ID} $${HOME} $(id)', '{{ env "HOME" }}', '${node.class}\n\t}} <é😀> %s\\"'];
    const named = (prefix) => Object.fromEntries(values.map((value, index) => [`${prefix}_${index}`, value]));
    await putVariable('runbook/a-b/odd', named('the-item'));
    const secrets = Object.fromEntries(values.map((_, index) => [`SECRET_${index}`, `runbook/a-b/odd/the-item_${index}`]));
    const launcher = new Launcher(t, { secrets });
    launcher.cluster.patch = script(`env -0 > ${launcher.path('env')}`);
    launcher.job.env = named('PLAIN');
    await launcher.submit();
    await launcher.reaches('ended', /^the task has exited$/);
    const received = Object.fromEntries(launcher.read('env').split('\0').map((entry) => entry.split(/=(.*)/s)));
    const expected = { ...named('PLAIN'), ...named('SECRET'), RUNBOOK_JOB: launcher.id };
    for (const [name, value] of Object.entries(expected)) assert.equal(received[name], value, name);
  });

  test('a failing task is pending until its attempts are used up, and its output is reported', async (t) => {
    const patch = script('echo no database >&2; sleep 1; exit 50', { ReschedulePolicy: { Attempts: 2 } });
    const launcher = await new Launcher(t, { patch }).submit();
    await launcher.reaches('pending', /^the task exited with code 50$/);
    const { output, hint } = await launcher.reaches('ended', /^the task exited with code 50$/);
    assert.equal((await allocations(launcher.id)).length, 3);
    assert.equal(output, 'no database\n');
    assert.match(await launcher.sh(hint), /Exit Code: 50/);
  });

  const docker = (Config) => ({ nomad: { driver: 'docker' }, image: 'runbook:1', patch: taskPatch({ Config }, NO_RETRIES) });
  const FAILURES = {
    'too little memory': [{ resources: { memory: 999999 } }, 'pending', /^no node can run the job: 2 with insufficient memory$/],
    'a constraint': [{ patch: { Constraints: [{ LTarget: '${node.class}', Operand: '=', RTarget: 'gpu' }] } }, 'pending', /2 filtered by .* = gpu/],
    'an empty datacenter': [{ nomad: { datacenters: ['moon'] } }, 'pending', /^no node is eligible/],
    'a missing variable': [{ secrets: { A: 'runbook/absent/item' } }, 'pending', /waiting for the variable runbook\/absent;/],
    'a variable outside the policy': [{ secrets: { A: 'other/item' } }, 'pending', /waiting for the variable other;.* ACL policy/],
    'a missing item': [{ secrets: { A: 'runbook/absent' } }, 'pending', /^the variable runbook has no item absent$/],
    'a missing program': [{ patch: taskPatch({ Config: { command: 'absent' } }) }, 'pending', /could not start: .*absent/],
    'a missing image': [docker({ image: '127.0.0.1:1/absent:1' }), 'ended', /could not start: Failed to pull/],
    'a misspelled driver option': [docker({ netwrk: 'host' }), 'ended', /could not start: .*netwrk/],
    'exhausted memory': [{ ...docker({ entrypoint: ['sort'], args: ['/dev/urandom'] }), resources: { memory: 32 } }, 'ended', /out of memory/],
    'a killed task': [{ patch: script('sleep 1; kill -9 $$', NO_RETRIES) }, 'ended', /^the task was killed by signal 9$/],
  };
  for (const [name, [settings, state, reason]] of Object.entries(FAILURES)) {
    test(`inspect explains ${name}`, async (t) => {
      const launcher = await new Launcher(t, settings).submit();
      await launcher.sh((await launcher.reaches(state, reason)).hint);
    });
  }

  test('a refused request is an error that names the remedy, not a missing job', async (t) => {
    const refusals = [
      [{ NOMAD_TOKEN: '' }, {}, /^RB3602 the cluster requires an ACL token; set NOMAD_TOKEN/],
      [{ NOMAD_TOKEN: '00000000-1111-2222-3333-444444444444' }, {}, /^RB3602 .*; set NOMAD_TOKEN/],
      [{ NOMAD_CLIENT_CERT: '', NOMAD_CLIENT_KEY: '' }, {}, /NOMAD_CLIENT_CERT/],
      [{ NOMAD_CACERT: '' }, {}, /NOMAD_CACERT/],
      [{}, { namespace: 'default' }, /^RB3603 .*requires read-job/],
      [{}, { region: 'moon' }, /^RB3604 there is no such region/],
    ];
    for (const [env, nomad, expected] of refusals) {
      const launcher = new Launcher(t, { nomad });
      Object.assign(launcher.env, env);
      assert.match((await launcher.call('inspect')).error, expected);
    }
  });

  test('certificate paths may be relative', async (t) => {
    const launcher = new Launcher(t, { nomad: { ca_file: 'certificates/ca.pem' } });
    launcher.write('certificates/ca.pem', fs.readFileSync(OPERATOR.NOMAD_CACERT));
    Object.assign(launcher.env, { NOMAD_CACERT: 'absent.pem', PWD: launcher.path('certificates') });
    for (const name of ['NOMAD_CLIENT_CERT', 'NOMAD_CLIENT_KEY']) launcher.env[name] = relative(launcher.env.PWD, OPERATOR[name]);
    assert.deepEqual(await launcher.call('inspect'), { state: 'missing' });
  });

  test('a server that never responds is reported', async (t) => {
    const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
    t.after(() => server.close());
    await once(server, 'listening');
    const launcher = new Launcher(t, { nomad: { address: `http://127.0.0.1:${server.address().port}` } });
    assert.match((await launcher.call('submit')).error, /^RB3601 .*check nomad.address/);
  });
});

test('a drained job gets SIGTERM and ends', async (t) => {
  const launcher = new Launcher(t);
  launcher.cluster.patch = script(`trap 'echo terminated >&2; exit 50' TERM; touch ${launcher.path('ready')}; sleep 600 & wait`);
  await launcher.submit();
  await waitUntil(() => launcher.exists('ready'), CLUSTER_WAIT);
  await drain(t, await waitForAllocation(launcher.id, 0, 'running'));
  assert.equal((await launcher.reaches('ended', /^node client-. was drained/)).output, 'terminated\n');
});
