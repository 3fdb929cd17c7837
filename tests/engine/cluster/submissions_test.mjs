// The rules of submissions, with jobs that start late, twice or never.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { after, before, describe, test } from 'node:test';

import { runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { expectExit, startManualCluster, TOKEN } from './manual_cluster.mjs';

const NOTHING = /Nothing to do: submission \d of run .* is superseded or has ended/;

describe('submissions', () => {
  const cleanups = [];
  let cluster;
  before(async () => (cluster = await startManualCluster({ after: (cleanup) => cleanups.push(cleanup) })));
  after(() => Promise.all(cleanups.map((cleanup) => cleanup())));

  async function follow(project, ...args) {
    const follower = project.start(runbook, ...args);
    project.defer(() => follower.child.kill());
    await waitUntil(() => follower.hasEnded || /Submitted run|already executing/.test(follower.output), { process: follower });
    follower.run = /Submitted run (\S+)/.exec(follower.output)?.[1];
    return follower;
  }

  const waitFor = (team, file) => `wait_until('release', { every = '50ms' }, function() return fs.exists '${team.node.path(file)}' end)`;
  const engineOf = ({ child }) => Number(fs.readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').split(' ')[0]);

  test('a job ends at a suspended wait, each resume checks again, and only the first job notifies', async (t) => {
    const team = cluster.team(t);
    const notify = [{ command: ['sh', '-c', `cat >>${team.node.path('messages')}`], on: ['waiting'] }];
    const alice = await team.checkout(`effect 'propose'
      wait_until('signed', { suspend = true }, function() return fs.exists '${team.node.path('signed')}' end)
      effect 'deploy'`, { profiles: { live: { notify } } });
    const run = await alice.submit('--profile', 'live');
    const first = team.job(run, 1);
    await expectExit(first(), 10, /RB1232/);
    assert.match((await first().ended).output, NOTHING);
    for (const [number, code] of [[2, 10], [3, 0]]) {
      assert.equal((await alice.status(run)).waits[0].step, 'signed');
      await expectExit(alice.runbook('resume', run, '--on', 'prod', '--detach'), 0);
      await expectExit(team.job(run, number)(), code);
      team.node.write('signed', '');
    }
    await expectExit(alice.runbook('resume', run, '--on', 'prod', '--detach'), 0);
    assert.deepEqual([team.effects(), team.node.lines('messages').length], [['propose', 'deploy'], 1]);
    assert.ok(JSON.parse(team.node.read('messages')).directory?.startsWith(team.node.root), "a command gets the job's directory");
  });

  test('a follower with -v shows each line once, while the job runs', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(`secret('token', { env = 'TOKEN' })
      effect('slow', 'echo "$TOKEN"; until [ -e ${team.node.path('go')} ]; do sleep 0.1; done; echo second')
      effect('fast', 'echo third')`);
    const follower = await follow(alice, 'run', 'r.lua', '--on', 'prod', '-v');
    const job = team.job(follower.run, 1)();
    await waitUntil(() => follower.output.includes('| [secret token]'), { process: follower });
    team.node.write('go', '');
    assert.doesNotMatch((await expectExit(job, 0)).output, /\| third/);
    const { output } = await expectExit(follower, 0);
    assert.deepEqual(output.match(/\| .*/g), ['| [secret token]', '| second', '| third']);
  });

  test("a follower shows a job's replay conflict, and the next job gets the answer", async (t) => {
    const team = cluster.team(t);
    team.node.write('count', 'pristine');
    const alice = await team.checkout(`step('s', { on_replay = 'ask' }, function()
      local file = '${team.node.path('count')}'
      local before = fs.read(file)
      fs.write(file, 'drained')
      require('process').run { 'test', '-e', file .. '.online' }
      fs.write(file, before)
    end)`);
    const { run } = await follow(alice, 'run', 'r.lua', '--on', 'prod', '--detach');
    await expectExit(team.job(run, 1)(), 1);
    team.node.write('count.online', '');
    const second = await follow(alice, 'resume', run, '--timeout', '5m');
    await expectExit(team.job(run, 2)(), 11);
    await expectExit(second, 11, /pristine[^]*drained/, /--timeout 5m --reuse s/);
    assert.doesNotMatch(await cluster.db.dump(), /pristine/);
    await expectExit(alice.runbook('resume', run, '--detach', '--reuse', 's'), 0);
    await expectExit(team.job(run, 3)(), 0);
    assert.equal(team.node.read('count'), 'pristine');
  });

  test('runbook stop ends a job without a restart, also if the job is evicted or has not started', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(`for _, name in ipairs { 'a', 'b' } do
      effect(name, 'until test -e ${team.node.root}/$0; do sleep 0.05; done', { idempotent = true })
    end effect 'c' effect 'd'`);
    const run = await alice.submit('--until', 'c');
    const late = team.job(run, 1);
    await expectExit(alice.runbook('stop', run), 0, /has stopped/);
    assert.deepEqual(team.names('jobs'), []);
    await expectExit(late(), 0, NOTHING);

    async function stopDuring(name, number) {
      const { output } = await expectExit(alice.runbook('resume', run, '--detach'), 0);
      const pod = team.job(run, number)();
      await waitUntil(() => team.effects().includes(name), { process: pod });
      const stop = alice.start(runbook, 'stop', run);
      await waitUntil(() => /after the running steps/.test(stop.output), { process: stop });
      return { output, pod, stop };
    }
    const first = await stopDuring('a', 2);
    assert.match(first.output, /keeps the options/);
    team.node.write('a', '');
    await expectExit(first.stop, 0, /has stopped[^]*--until c/);
    await expectExit(first.pod, 1, /RB0125/);
    await expectExit(team.job(run, 2)(), 0, NOTHING);

    const second = await stopDuring('b', 3);
    for (const command of [second.stop, second.pod]) {
      command.child.kill();
      await command.ended;
    }
    team.node.write('b', '');
    await expectExit(team.job(run, 3)(), 1, /RB0125/);
    assert.deepEqual(team.effects(), ['a', 'b']);
    assert.doesNotMatch((await expectExit(alice.runbook('status', run), 0, /stopped the run/)).output, /did not execute/);
    await expectExit(alice.runbook('resume', run, '--detach'), 0);
    await expectExit(team.job(run, 4)(), 0);
  });

  test('a follower submits no job after the database has been restored', async (t) => {
    const { db } = cluster;
    const team = cluster.team(t);
    const alice = await team.checkout("step('pay', function() end); gate 'go'");
    const follower = await follow(alice, 'run', 'r.lua', '--on', 'prod');
    const restore = await db.backUp();
    await expectExit(team.job(follower.run, 1)(), 10);
    await expectExit(follower, 10);
    await restore();
    await expectExit(alice.runbook('resume', '--detach'), 12, /RB5013/);
    await expectExit(alice.runbook('store', 'accept-restore', '--yes'), 0);
    await expectExit(alice.runbook('resume', '--detach'), 0, /Submitted run/);
  });

  test('a job whose submission the database has lost stops a resume in any checkout', async (t) => {
    const team = cluster.team(t);
    const recipe = "finally(function() effect 'clean' end) gate 'go' effect 'pay' gate 'end'";
    const [alice, bob] = [await team.checkout(recipe), await team.checkout(recipe)];
    const offline = await team.checkout(recipe, { env: { KUBECONFIG: '/dev/null' } });
    const run = await alice.submit();
    await expectExit(team.job(run, 1)(), 10);
    const restore = await cluster.db.backUp();
    await expectExit(bob.runbook('approve', run, 'go'), 0);
    await expectExit(team.job(run, 2)(), 10);
    await restore();

    const resume = ['resume', run, '--approve', 'go', '--detach'];
    const lost = new RegExp(`RB5013.*job runbook-${run}-2 on prod`);
    await expectExit(alice.runbook(...resume), 12, lost);
    await expectExit(offline.runbook(...resume), 2, /cannot create the job/); // this takes the number of the lost job
    await expectExit(alice.runbook(...resume), 12, lost);
    await expectExit(alice.runbook('store', 'accept-restore'), 2, /deletes those jobs/);
    await expectExit(alice.runbook('skip', run, 'pay', '--reason', 'paid'), 0);
    await expectExit(alice.runbook('store', 'accept-restore', '--yes'), 0, /Deleted job/);
    await expectExit(alice.runbook(...resume), 0);
    await expectExit(team.job(run, 3)(), 10);
    assert.deepEqual(team.effects(), ['pay']);

    await restore();
    await expectExit((await team.checkout(recipe)).runbook('cancel', run, '--detach'), 0, /warning: .*lost events[^]*Deleted job \S+-3/);
    await expectExit(team.job(run, 2)(), 0);
    assert.deepEqual(team.effects(), ['pay', 'clean']);
  });

  test('a job gets the env file, and the journal has no password of a URL', async (t) => {
    const team = cluster.team(t);
    const recipe = `local p = recipe { env_file = 'prod.env', params = { key = param.secret { env = 'API_KEY' },
        db = param.string { env = 'DB' }, queue = param.string {} } }
      effect('first', 'echo "$STAGE $PGPORT" >>${team.node.path('seen')}')
      gate 'go'
      step('use', function() require('process').sh { 'echo "$A" >>${team.node.path('seen')}', env = { A = p.db .. ' ' .. p.queue .. ' ' .. p.key } } end)`;
    const [db, queue] = ['postgres://app:file-password@db/shop', 'amqp://app:typed-password@mq'];
    const variables = `STAGE=live\nPGPORT=1\nPGOPTIONS=--invalid\nAPI_KEY=key-in-the-file\nDB=${db}\n`;
    const without = await team.checkout(recipe);
    without.write('prod.env', variables);
    await expectExit(without.runbook('run', 'r.lua', '--on', 'prod', '-p', `queue=${queue}`), 2, /would not have the recipe's env_file prod.env/);

    const alice = await team.checkout(recipe, { settings: { include: ['prod.env'] } });
    alice.write('prod.env', variables);
    const run = await alice.submit('-p', `queue=${queue}`);
    await expectExit(team.job(run, 1)(), 10);
    alice.write('prod.env', variables.replace('shop', 'shop2'));
    await expectExit(alice.runbook('resume', run, '--detach', '--update', '-p', `queue=${queue}`), 0);
    await expectExit(team.job(run, 2)(), 12, /db has changed/);
    await expectExit(alice.runbook('resume', run, '--detach', '--may-change', 'db'), 0);
    await expectExit(team.job(run, 3)(), 11, /prod.env has changed/);
    await expectExit(alice.runbook('resume', run, '--detach', '--may-change', 'db', '--reuse', 'first'), 0);
    await expectExit(team.job(run, 4)(), 10);
    await expectExit(alice.runbook('approve', run, 'go'), 0);
    await expectExit(team.job(run, 5)(), 0);
    assert.deepEqual(team.node.lines('seen'), ['live 1', `${db}2 ${queue} key-in-the-file`]);
    assert.doesNotMatch(await cluster.db.dump(), /file-password|typed-password|key-in-the-file/);
  });

  test('a run takes its parameters from the submitter, and its secrets from the cluster', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(`
      local p = recipe { params = { token = param.secret { env = 'TOKEN' }, file = param.path {}, url = param.url {},
        region = param.string { env = 'REGION' }, amount = param.bigint {} } }
      local size = step('read', function() log('using ' .. p.token) return #fs.read(p.file) end)
      step('use', function()
        require('process').run { 'sh', '-c', 'echo "$A $B" >${team.node.path('seen')}', env = { A = p.token, B = p.url } }
      end)
      gate 'go'
      output { size = size, region = p.region, amount = p.amount }`,
    { files: { 'in put.txt': 'confidential-content' }, settings: { env: { REGION: 'cluster' } }, env: { REGION: 'laptop', TOKEN: 'laptop-token' } });
    const url = 'https://user:url-password@example.com/';
    const parameters = ['-p', 'file=in put.txt', '-p', `url=${url}`, '-p', 'amount=1 ether'];
    const first = await follow(alice, 'run', 'r.lua', '--on', 'prod', ...parameters);
    const { run } = first;
    assert.ok(run, first.output);
    fs.rmSync(alice.path('in put.txt'));
    await expectExit(team.job(run, 1)(), 10);
    await expectExit(first, 10, /Recorded 4 files/, /start +r run=/, /read: using \[secret token\]/, /runbook approve/, /does not get.* bin\//);
    assert.doesNotMatch(first.output, /then runbook resume|prompts again/);
    assert.deepEqual(team.node.lines('seen'), [`${TOKEN} ${url}`]);

    await expectExit(alice.runbook('resume', run, '--detach', '-p', 'amount=2'), 12, /amount has changed/);
    team.secrets.token = 'a-rotated-token';
    await expectExit(alice.runbook('approve', run, 'go', '--comment', `with ${TOKEN}`), 0, /Submitted run/);
    await expectExit(team.job(run, 2)(), 12);
    await expectExit(alice.runbook('status', run), 0, /RB1322 token has changed/, /--may-change token/);
    const last = await follow(alice, 'resume', run, '--may-change', 'token', ...parameters);
    await expectExit(team.job(run, 3)(), 0);
    assert.equal((await expectExit(last, 0)).stdout, 'amount: 1000000000000000000\nregion: cluster\nsize: 20\n');
    assert.deepEqual(team.names('pvc'), []);
    assert.doesNotMatch(await cluster.db.dump(), new RegExp(`${TOKEN}|laptop-token|url-password|confidential-content`));
  });

  test('a pending job blocks other runs, and does nothing once it is superseded or has ended', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("effect 'a' effect('b', 'false')");
    const run = await alice.submit('--until', 'a');
    await expectExit(alice.runbook('run', 'r.lua', '--on', 'prod'), 12, /waiting for its job/);
    await expectExit(alice.runbook('run', 'r.lua'), 12, /waiting for its job/);
    await expectExit(alice.runbook('runs'), 0, /submitted/);
    const first = team.job(run, 1);
    await expectExit(alice.runbook('resume', '--detach'), 0);
    assert.deepEqual(team.names('jobs'), [`runbook-${run}-2`]);
    await expectExit(first(), 0, NOTHING);
    await expectExit(team.job(run, 2)(), 0, /stopped after a/);

    await expectExit(alice.runbook('resume', '--detach'), 0);
    const third = team.job(run, 3);
    const twins = await Promise.all([third().ended, third().ended]);
    assert.deepEqual(twins.map((twin) => twin.code).sort(), [0, 1]);
    assert.deepEqual(team.effects(), ['a', 'b']);
    assert.equal((await alice.status(run)).state, 'failed');
  });

  test('resume --here and cancel win over a pending job', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("effect 'a'");
    for (const [command, state] of [[['resume', '--here'], 'ok'], [['cancel'], 'cancelled']]) {
      const run = await alice.submit();
      const job = team.job(run, 1);
      await expectExit(alice.runbook(...command, run), 0);
      await expectExit(job(), 0, NOTHING);
      assert.equal((await alice.status(run)).state, state);
      assert.deepEqual([team.effects(), team.names('jobs'), team.names('pvc')], [['a'], [], []]);
    }
  });

  test('a submitter can be killed, or lose the response, before or after the job is created', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("effect(recipe { params = { name = param.string {} } }.name)", { settings: { workspace: 'ephemeral' } });
    const real = alice.read('bin/kubectl').split('exec ')[1].trim();
    const expected = [];
    for (const fault of ['kill -9 $PPID', 'echo "Unable to connect to the server: EOF" >&2']) {
      for (const request of [':', real]) {
        const name = `run ${expected.length}`;
        alice.write('armed', '');
        alice.install('kubectl', `case " $* " in *' apply '*) if rm $HOME/armed 2>/dev/null; then ${request}; ${fault}; exit 1; fi; esac; ${real}`);
        const command = ['run', 'r.lua', '--on', 'prod', '--detach', '--once-for', name, '-p', `name=${name}`];
        assert.notEqual((await alice.runbook(...command)).code, 0);
        const run = (await expectExit(alice.runbook(...command), 0)).stdout.trim();
        for (const job of team.names('jobs').filter((job) => job.includes(run))) await expectExit(team.job(run, job.at(-1))(), 0);
        expected.push(name);
        assert.deepEqual(team.effects(), expected);
      }
    }
  });

  test('a job is retried after SIGTERM and SIGKILL, and its --rerun happens once', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(`effect 'a' ${waitFor(team, 'go')} effect 'b'`);
    const run = await alice.submit('--until', 'a');
    await expectExit(team.job(run, 1)(), 0);
    const follower = await follow(alice, 'resume', '--rerun', 'a');
    for (const stop of [(pod) => process.kill(engineOf(pod), 'SIGKILL'), (pod) => pod.child.kill()]) {
      const pod = team.job(run, 2)();
      await waitUntil(() => /waiting +release/.test(pod.output), { process: pod });
      stop(pod);
      await expectExit(pod, 50);
      assert.equal((await alice.status(run)).state, 'submitted');
    }
    await expectExit(alice.runbook('resume', '--rerun', 'a', '--detach'), 0);
    const pod = team.job(run, 3)();
    await waitUntil(() => /waiting +release/.test(pod.output), { process: pod });
    follower.child.kill('SIGINT');
    await expectExit(follower, 130, /continues on prod/);
    const again = await follow(alice, 'resume');
    team.node.write('go', '');
    await expectExit(again, 0, /already executing/, /ok +b/);
    assert.deepEqual(team.effects(), ['a', 'a', 'b']);
  });

  test('after a killed pod, the next one waits for the deadline and trusts the files on the volume', async (t) => {
    const team = cluster.team(t);
    const lease = { RUNBOOK_LEASE_DURATION: '3s', RUNBOOK_LEASE_OUTAGE: '5s', RUNBOOK_LEASE_GRACE: '1s' };
    const script = `if [ -e $HOME/pid ]; then touch made; else echo $$ >$HOME/pid; exec sleep 60; fi`;
    const alice = await team.checkout(`step('make', function() require('process').run { 'sh', '-c', '${script}', creates = 'made' } end)`, { env: lease });
    const run = await alice.submit();
    const pod = team.job(run, 1)();
    await waitUntil(() => team.node.read('pid'), { process: pod });
    const engine = engineOf(pod);
    const children = fs.readFileSync(`/proc/${engine}/task/${engine}/children`, 'utf8').trim();
    await team.node.sh(`kill -STOP ${engine} ${children}; kill -KILL ${children} ${engine}`);
    await pod.ended;
    await expectExit(team.job(run, 1)(), 0, /recovered +make: the interrupted call/);
  });

  test('only --update changes the files, and it keeps those that steps wrote', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("effect('edit', 'echo step >edited') effect('check', 'grep -q new setting && grep -q step edited && [ ! -e old ]')",
      { files: { edited: 'git', setting: 'old', old: '' } });
    const run = await alice.submit();
    await expectExit(team.job(run, 1)(), 1);
    await alice.sh('echo new >setting; rm old; echo mine >edited; echo "effect \'added\'" >>r.lua');
    await expectExit(alice.runbook('resume', '--detach'), 0);
    await expectExit(team.job(run, 2)(), 1);
    await expectExit(alice.runbook('resume', '--update', '--detach'), 0, /removed +old/, /changed +setting/);
    await expectExit(team.job(run, 3)(), 12, /RB1225.* edited/);
    alice.write('edited', 'git');
    await expectExit(alice.runbook('resume', '--update', '--detach'), 0);
    await expectExit(team.job(run, 4)(), 0);
    assert.deepEqual(team.effects(), ['edit', 'check', 'check', 'check', 'added']);
  });

  test('answer, approve and mark submit the next job with the same flags', async (t) => {
    const team = cluster.team(t);
    const recipe = "ask('pick', { n = param.integer {} }) gate 'go' effect('a', 'false') effect 'b' effect 'c'";
    const alice = await team.checkout(recipe);
    const bob = await team.checkout(recipe, { role: 'bob', env: { RUNBOOK_STATE_KEY: undefined } });
    const outsider = await team.checkout(recipe, { role: 'bob', env: { KUBECONFIG: '/dev/null' } });
    const run = await alice.submit('--until', 'b');
    await expectExit(team.job(run, 1)(), 10);
    await expectExit(bob.runbook('answer', run, 'pick', 'n=1'), 0, /Submitted run/);
    await expectExit(team.job(run, 2)(), 10);
    await expectExit(outsider.runbook('approve', run, 'go'), 0, new RegExp(`Ask \\S+@.*runbook resume ${run}`));
    await expectExit(alice.runbook('resume', '--detach'), 0);
    await expectExit(team.job(run, 4)(), 1);
    await expectExit(bob.runbook('mark', run, 'a', 'done', '--reason', 'checked'), 0, /Submitted run/);
    await expectExit(team.job(run, 5)(), 0);
    assert.deepEqual(team.effects(), ['a', 'b']);
  });

  test('an answer submits nothing with other settings, and a resume lists them', async (t) => {
    const team = cluster.team(t);
    const recipe = "gate 'one' gate 'two' effect('migrate', 'echo $DB_HOST >>$HOME/hosts') effect('drop', 'echo $DB_HOST >>$HOME/hosts')";
    const settings = { env: { DB_HOST: 'db-new' }, state: undefined };
    const alice = await team.checkout(recipe, { settings });
    const current = await team.checkout('', { role: 'bob', settings: { ...settings, start_timeout: '9m' }, env: { AWS_PROFILE: 'mine' } });
    const behind = await team.checkout(recipe, { settings: { ...settings, env: { DB_HOST: 'db-old' }, image: 'older' } });
    const run = await alice.submit('--until', 'migrate');
    await expectExit(team.job(run, 1)(), 10);
    await expectExit(current.runbook('approve', run, 'one'), 0, /Submitted run/);
    await expectExit(team.job(run, 2)(), 10);
    const { output } = await expectExit(behind.runbook('approve', run, 'two'), 0, /no job was submitted.*env.DB_HOST.*image/);
    assert.equal(team.names('jobs').length, 2);
    const suggested = /to run: +runbook (.*)/.exec(output)[1].split(' ');
    assert.doesNotMatch((await expectExit(alice.runbook(...suggested, '--detach'), 0)).output, /warning/);
    await expectExit(team.job(run, 3)(), 0);
    assert.deepEqual(team.node.lines('hosts'), ['db-new']);
    await expectExit(behind.runbook('resume', run, '--detach'), 0, /warning: .*env.DB_HOST.*\nwarning: .*image[^]*Submitted run/);
    await expectExit(team.job(run, 4)(), 0);
    assert.deepEqual(team.node.lines('hosts'), ['db-new', 'db-old']);
  });

  test('an answer submits nothing while another failed step would run again', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(`each('all', { 'a', 'b', 'c' }, { jobs = 3, keep_going = true }, function(name)
      if name == 'c' then gate 'go' end
      effect(name, 'test $0 = c')
    end)`);
    const run = await alice.submit();
    await expectExit(team.job(run, 1)(), 1);
    await expectExit(alice.runbook('approve', run, 'all/c/go'), 0, /no job was submitted.*"all\/a\/a"/);
    await expectExit(alice.runbook('mark', run, 'all/a/a', 'done', '--reason', 'checked'), 0, /no job was submitted: [^;]*"all\/b\/b"/);
    await expectExit(alice.runbook('mark', run, 'all/b/b', 'done', '--reason', 'checked'), 0, /Submitted run/);
    await expectExit(team.job(run, 2)(), 0);
    assert.deepEqual(team.effects().sort(), ['a', 'b', 'c']);
  });

  test('an answer submits nothing if the job would lose its --timeout, but it inherits --until', async (t) => {
    const team = cluster.team(t);
    const recipe = "effect('a', nil, { undo = function() end }) gate 'go' effect 'b' effect 'c'";
    const alice = await team.checkout(recipe);
    const offline = await team.checkout(recipe, { env: { KUBECONFIG: '/dev/null' } });
    const run = await alice.submit('--until', 'b', '--timeout', '1h');
    await expectExit(team.job(run, 1)(), 10);
    await expectExit(offline.runbook('undo', run, '--yes'), 2);
    await expectExit(alice.runbook('approve', run, 'go'), 0, /no job was submitted: the option --timeout [^;]*$/m);
    await expectExit(alice.runbook('resume', run, '--detach'), 0);
    await expectExit(team.job(run, 3)(), 0, /stopped after b/);
  });

  test('cancel and undo execute in a job, and services end with each job', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout(`finally(function() effect 'cleanup' end)
      effect('a', nil, { undo = function() effect 'undone' end })
      step('serve', function() require('service').start { name = 's', 'sh', '-c', 'echo $$ >$HOME/service; exec sleep 600' } end)
      ${waitFor(team, 'service')} gate 'go'`);
    for (const [command, effects] of [[['cancel'], ['a', 'cleanup']], [['undo', '--yes'], ['a', 'undone', 'cleanup']]]) {
      await team.node.sh('rm -f effects service');
      const run = await alice.submit();
      await expectExit(team.job(run, 1)(), 10);
      assert.equal(fs.existsSync(`/proc/${team.node.lines('service')[0]}`), false);
      const follower = await follow(alice, ...command, run);
      await expectExit(team.job(run, 2)(), 0);
      await expectExit(follower, 0);
      assert.deepEqual(team.effects(), effects);
    }
  });

  test('an approval does not revive an undo whose job was never created', async (t) => {
    const team = cluster.team(t);
    const recipe = "effect('a', nil, { undo = function() effect 'undone' end }) gate 'go' effect 'b'";
    const alice = await team.checkout(recipe);
    const offline = await team.checkout(recipe, { env: { KUBECONFIG: '/dev/null' } });
    const run = await alice.submit();
    await expectExit(team.job(run, 1)(), 10);
    await expectExit(offline.runbook('undo', run, '--yes'), 2, new RegExp(`runbook undo ${run}`));
    await expectExit(alice.runbook('approve', run, 'go'), 0);
    await expectExit(team.job(run, 3)(), 0);
    assert.deepEqual(team.effects(), ['a', 'b']);
  });

  test('a follower fails if another command cancels its run', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("effect('a', 'false')");
    const offline = await team.checkout('', { env: { KUBECONFIG: '/dev/null' } });
    const run = await alice.submit();
    await expectExit(team.job(run, 1)(), 1);
    const follower = await follow(alice, 'resume');
    await expectExit(offline.runbook('resume'), 2);
    assert.equal((await alice.status(run)).state, 'submitted');
    await expectExit(alice.runbook('cancel', run, '--detach'), 0);
    await expectExit(team.job(run, 3)(), 0);
    await expectExit(follower, 143, /Cancelled/);
  });

  test('a pending --rerun of a finished run can be submitted again, or cancelled', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("effect(recipe { params = { name = param.string { env = 'NAME', may_change = true } } }.name)",
      { settings: { workspace: 'ephemeral', env: { NAME: 'overridden' } } });
    const run = await alice.submit('-p', 'name=a');
    await expectExit(team.job(run, 1)(), 0);
    await expectExit(alice.runbook('resume', run, '--rerun', 'a', '--detach'), 0);
    await expectExit(alice.runbook('resume', run, '--detach'), 0, /keeps the options/);
    await expectExit(team.job(run, 3)(), 0);
    await expectExit(alice.runbook('resume', run, '--rerun', 'a', '--detach'), 0);
    const job = team.job(run, 4);
    await expectExit(alice.runbook('cancel', run), 0);
    await expectExit(job(), 0, NOTHING);
    assert.deepEqual([team.effects(), (await alice.status(run)).state], [['a', 'a'], 'ok']);
  });

  test('a local run moves to a cluster, whose job checks its files', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("step('write', function() fs.write('made', 'x') end) gate 'go' effect('a', 'cat made')");
    await expectExit(alice.runbook('run', 'r.lua'), 10);
    const { run } = await alice.status('@last');
    await expectExit(alice.runbook('resume', '--on', 'prod', '--detach'), 0);
    await expectExit(team.job(run, 1)(), 12, /made is missing/);
    await alice.sh('git add made');
    await expectExit(alice.runbook('resume', '--update', '--detach', '--approve', 'go', '--may-change', 'KUBECONFIG'), 0, /added +made/);
    await expectExit(team.job(run, 2)(), 0);
  });

  test('the follower reports a job that is rejected, does not start, or is gone', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("recipe { needs = { 'no-such-tool' } } effect 'a'");
    const rejected = await follow(alice, 'run', 'r.lua', '--on', 'prod', '--until', 'a');
    await expectExit(team.job(rejected.run, 1)(), 40);
    await expectExit(rejected, 40, /no-such-tool/, /add the tool to the image/);

    const lost = await follow(alice, 'resume');
    team.kubectl('delete', 'jobs', '--all');
    assert.match((await expectExit(lost, 40, /keeps the options/)).output, /RB3704/);
    const impatient = await team.checkout('', { settings: { start_timeout: '1s' } });
    assert.match((await expectExit(impatient.runbook('resume'), 40)).output, /RB3703/);
    await expectExit(impatient.runbook('status'), 0, /submitted/, /has not started within start_timeout/);
  });

  test('a job rejects a run from a newer version, and one that it cannot decrypt', async (t) => {
    const team = cluster.team(t);
    const alice = await team.checkout("effect 'a'");
    const [version] = /\d\.\d+\.\d+/.exec((await alice.runbook('version')).stdout);
    const program = fs.readFileSync(runbook, 'latin1').replaceAll(`${version}\0`, `9${version.slice(1)}\0`);
    alice.write('bin/newer', Buffer.from(program, 'latin1'), 0o755);
    const run = await alice.sh('newer run r.lua --on prod --detach');
    await expectExit(team.job(run, 1)(), 1, /RB5003/);
    await expectExit(alice.runbook('resume', '--update', '--detach'), 0);
    delete team.secrets['state-key'];
    await expectExit(team.job(run, 2)(), 1);
    await expectExit(alice.runbook('status'), 0, /RB5010/);
    assert.deepEqual(team.effects(), []);
  });

  test('a tick of a schedule works once, and prune keeps its files', async (t) => {
    const team = cluster.team(t);
    const profiles = { night: { notify: [{ command: ['sh', '-c', 'cat >>$HOME/notified'] }] } };
    const [alice, bob] = await Promise.all([0, 1].map(() => team.checkout("effect('a', '[ ! -e $HOME/broken ]')", { profiles })));
    const command = ['run', 'r.lua', '--on', 'prod', '--profile', 'night', '--schedule', '30 2 * * *'];
    const printed = await expectExit(alice.runbook(...command, '--print'), 0, /kind: CronJob/);
    assert.equal((await bob.runbook(...command, '--print')).stdout, printed.stdout);
    assert.deepEqual(team.names('cronjobs'), []);
    await expectExit(alice.runbook(...command), 0, /To remove it/);
    const [{ metadata, spec }] = JSON.parse(team.kubectl('get', 'cronjobs', '-o', 'json')).items;
    const tick = (day) => team.startPod(spec.jobTemplate.spec.template.spec, `${metadata.name}-${Date.UTC(2030, 0, day, 2, 30) / 60000}`);

    await Promise.all([expectExit(tick(1), 0), expectExit(tick(1), 0)]);
    assert.equal((await alice.status('r.lua')).once_for, '2030-01-01T02:30:00Z prod/night');
    await expectExit(tick(2), 0);
    await expectExit(alice.runbook('prune', '--keep', '0', '--older', '1ms'), 0, /Removed 1 run/);
    await expectExit(tick(1), 0, /Nothing to do/);
    assert.deepEqual([team.effects(), fs.readdirSync(team.node.path(metadata.name))], [['a', 'a'], []]);

    team.node.write('broken', '');
    await expectExit(tick(3), 1);
    await expectExit(tick(4), 12);
    assert.match(team.node.read('notified'), /"failed"[^]*"blocked"/);
    fs.rmSync(team.node.path('broken'));
    const { run } = await alice.status('r.lua');
    await expectExit(alice.runbook('resume', run, '--detach'), 0);
    await expectExit(team.job(run, 2)(), 0);
    assert.deepEqual(team.names('pvc'), [metadata.name]);
  });

  test('invalid input is rejected before a run is recorded', async (t) => {
    const team = cluster.team(t);
    const recipe = "recipe { params = { token = param.secret { env = 'TOKEN' }, n = param.integer { default = 1 } } }";
    const rejection = async (args, options, script = ':') => {
      const alice = await team.checkout(recipe, options);
      await alice.sh(script);
      const { output } = await expectExit(alice.runbook('run', 'r.lua', ...args), 2);
      assert.doesNotMatch(output, /hunter22/);
      assert.equal((await alice.runbook('runs')).stdout, '');
      return output;
    };
    const on = ['--on', 'prod'];
    assert.match(await rejection(['--on', 'prdo']), /RB3701.*did you mean/);
    assert.match(await rejection([...on, '--state', './local']), /needs a PostgreSQL store/);
    assert.match(await rejection(['--detach']), /only to a run on a cluster/);
    assert.match(await rejection([...on, '--schedule', 'every night']), /five fields/);
    assert.match(await rejection([...on, '-p', 'n=many']), /n must be/);
    assert.match(await rejection([...on, '-p', 'token=hunter22']), /never sent/);
    assert.match(await rejection(on, { settings: { env: { PGPASSWORD: 'hunter22' } } }), /looks like a secret/);
    assert.match(await rejection(on, { settings: { env: { DB: 'postgres://a:hunter22@db/x' } } }), /looks like a secret/);
    assert.match(await rejection(on, { settings: { include: ['build/'] } }), /RB3702.*matches no file/);
    assert.match(await rejection(on, { settings: { include: ['*.img'] } }, 'truncate -s 100G disk.img'), /64 MiB; disk.img/);
    assert.match(await rejection(on, { files: { 'main.tf': '' } }, 'echo {} >terraform.tfstate'), /local Terraform state/);
  });

  test('after cancel --force, a new run is suggested on the cluster, unless the run had left it', async (t) => {
    const alice = await cluster.team(t).checkout(`gate 'go'`);
    for (const hasLeft of [false, true]) {
      const run = await alice.submit();
      if (hasLeft) await expectExit(alice.runbook('resume', run, '--here'), 10);
      await expectExit(alice.runbook('cancel', run, '--force'), 0);
      const { output } = await alice.runbook('resume', run);
      assert.equal(/start a new run:\s+runbook run r\.lua(.*)/.exec(output)?.[1], hasLeft ? '' : ' --on prod', output);
    }
  });
});
