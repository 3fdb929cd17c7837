// The examples of docs/from-ansible.md, with ansible-inventory and a real sshd. Needs root.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project, cache, runbook } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { parse, read } from '../../docs/pages.mjs';
import { plan, run, startHost } from './planning.mjs';

const PASSWORD = 'inventory-s3cret';
const INVENTORY = `[blue]
web1 ansible_host=server ansible_password=${PASSWORD}
[green]
web1
[db]
db1 ansible_host=127.0.0.1 ansible_port=1
[web:children]
blue
green
[all:vars]
database_password=${PASSWORD}
`;

test('a playbook as a recipe', async (t) => {
  const project = new Project(t, { PATH: `${cache}/ansible/bin:${process.env.PATH}` });
  await startHost(project);
  for (const { language, lines } of parse(read('docs/from-ansible.md')).blocks) {
    if (language === 'lua') project.write(lines[0].slice(3), lines.join('\n'));
  }
  project.write('hosts.ini', INVENTORY);
  project.install('systemctl', 'test ! -e broken && echo "$(cat app.conf)" >>reloads');
  const withWorkers = (count) => ['configure.lua', '-p', 'group=web', '-p', `workers=${count}`];
  const reloadsWith = (count) => project.lines('home/reloads').filter((line) => line === `workers = ${count}`).length;
  const resume = async () => {
    const { code, output } = await project.runbook('resume', '--no-input');
    assert.equal(code, 0, output);
    assert.doesNotMatch(output, /warning/);
  };

  await t.test('only a change reloads the service, as the plan says', async () => {
    const planned = async () => (await plan(project, ...withWorkers(1))).calls.filter((call) => call.verdict === 'change');
    assert.deepEqual((await planned()).map((call) => call.primitive), ['ssh.write', 'ssh.run']);
    await run(project, ...withWorkers(1));
    assert.deepEqual(await planned(), []);
    await run(project, ...withWorkers(1));
    assert.equal(reloadsWith(1), 1);
  });

  await t.test('a failed reload is retried', async () => {
    project.write('home/broken', '');
    assert.equal((await project.runbook('run', ...withWorkers(2))).code, 1);
    await project.sh(`rm home/broken; ! grep -r ${PASSWORD} .runbook`);
    await resume();
    assert.equal(reloadsWith(2), 1);
  });

  await t.test('a kill during the write does not lose the reload', async () => {
    project.install('mv', '/bin/mv "$@"; touch moved; while [ -e moved ]; do sleep 0.1; done');
    const session = project.start(runbook, 'run', ...withWorkers(3));
    await waitUntil(() => project.exists('home/moved'), { process: session });
    session.child.kill('SIGKILL');
    await session.ended;
    // The write outlives its connection, and the reload must not overtake it.
    const [, pid] = /still runs: process (\d+)/.exec(await project.exits(1, 'resume', '--no-input'));
    assert.equal(reloadsWith(3), 0);
    await project.sh('rm bin/mv home/moved');
    await waitUntil(async () => !(await project.sh(`grep -sv ') Z ' /proc/${pid}/stat || :`)));
    await resume();
    assert.equal(reloadsWith(3), 1);
  });

  await t.test('a mistyped group fails, and no password is recorded', async () => {
    const { code, output } = await project.runbook('run', 'configure.lua', '-p', 'group=wbe');
    assert.equal(code, 1);
    assert.match(output, /no hosts in the group "wbe"/);
    await project.sh(`! grep -r ${PASSWORD} .runbook`);
  });

  await t.test('the details have the size in bytes, and count a new mode as a change', async () => {
    project.env.TOKEN = 'ten-bytes!';
    project.write('r.lua', `local host, token = require('ssh').host 'server', secret('token', { env = 'TOKEN' })
      each('write', { { '0644', true }, { '644', false }, { '0600', true } }, { key = function(case) return case[1] end }, function(case)
        local file = host:write('token', token, { details = true, mode = case[1] })
        assert(file.path == 'token' and file.size == 10 and file.changed == case[2])
      end)`);
    await run(project, 'r.lua');
  });

  await t.test('diff = false hides the content from a plan', async () => {
    project.write('local', 'classified\n');
    project.write('r.lua', `local host = require('ssh').host 'server'
      step('copy', function() host:copy_to('local', 'a', { diff = false }) end)
      step('write', function() host:write('b', 'classified', { diff = false }) end)`);
    const { output } = await project.runbook('plan', 'r.lua');
    assert.match(output, /2 to change/);
    assert.doesNotMatch(output, /classified/);
  });
});
