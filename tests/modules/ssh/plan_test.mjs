// Dry runs of the ssh module against a real sshd. Needs root.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { waitUntil } from '../../support/wait.mjs';
import { plan, run, snapshot, startHost } from './planning.mjs';

test('ssh in a dry run', async (t) => {
  const project = new Project(t, { TOKEN: 'first-s3cret-value' });
  await startHost(project);
  const recipe = (body) =>
    project.write('r.lua', `local fs, process, ssh = require 'fs', require 'process', require 'ssh'
      local host, token = ssh.host 'server', secret('token', { env = 'TOKEN' })\n${body}`);
  const sessions = () => project.sh('ls home/.local/state/runbook');

  await t.test('write shows a diff, except of secrets and private files', async () => {
    recipe(`step('write', function()
      assert(host:write('~/w/public', 'one\\ntwo\\n') == '~/w/public')
      host:write('w/private', 'classified\\n', { mode = '0600' })
      host:write('w/secret', 'value ' .. token)
    end)`);
    const fresh = await plan(project, 'r.lua');
    assert.deepEqual(fresh.verdicts, ['change', 'change', 'change'], fresh.output);
    assert.ok(fresh.calls[0].diff.includes('+two'));
    assert.ok(!project.exists('home/w'));
    await run(project, 'r.lua');
    assert.equal((await plan(project, 'r.lua')).code, 0);

    await project.sh('echo three >>home/w/public; echo confidential >home/w/private');
    project.env.TOKEN = 'second-s3cret-value';
    const before = await snapshot(project, 'home/w');
    const drift = await plan(project, 'r.lua');
    assert.deepEqual(drift.verdicts, ['change', 'change', 'change'], drift.output);
    assert.ok(drift.calls[0].diff.includes('-three'));
    assert.doesNotMatch(JSON.stringify(drift.calls.map((call) => [call.text, call.note, call.diff])),
      /classified|confidential|s3cret/);
    assert.equal(await snapshot(project, 'home/w'), before);
    assert.equal(await sessions(), '');
  });

  await t.test('copy_to compares content, modes and links', async () => {
    project.write('site/a b.txt', 'new\n');
    project.write('site/sub/run', 'program\n', 0o755);
    project.write('site/private', 'classified\n', 0o600);
    project.write('site/binary', Buffer.from([255, 0, 1]));
    await project.sh('ln -s sub/run site/link');
    recipe(`step('copy', function()
      host:copy_to('site', '~/site')
      host:copy_to('site/a b.txt', 'w', { mode = '0640', owner = 'root:0' })
    end)`);
    const fresh = await plan(project, 'r.lua');
    assert.deepEqual(fresh.verdicts, ['change', 'change'], fresh.output);
    assert.match(fresh.output, /on server: copy \S*site to ~\/site/);
    assert.ok(!project.exists('home/site'));
    await run(project, 'r.lua');
    project.write('home/site/extra', 'a copy keeps this file');
    const same = await plan(project, 'r.lua');
    assert.equal(same.code, 0, same.output);

    await project.sh(`cd home/site; echo old >'a b.txt'; chmod 644 sub/run; echo confidential >private
      echo text >binary; ln -sfn extra link`);
    const before = await snapshot(project, 'home/site');
    const drift = await plan(project, 'r.lua');
    assert.deepEqual(drift.verdicts, ['change', 'unchanged'], drift.output);
    const { note, diff } = drift.calls[0];
    assert.equal(note.split('\n').length, 5, note);
    assert.match(note, /from 0644 to 0755 of .*sub\/run/);
    assert.ok(diff.includes('-old') && diff.includes('+new'), drift.output);
    assert.doesNotMatch(fresh.output + drift.output, /classified|confidential/);
    assert.equal(await snapshot(project, 'home/site'), before);
  });

  await t.test('a copied file that contains a secret has no diff', async () => {
    project.write('settings', `value ${project.env.TOKEN}\n`);
    project.write('home/settings', 'value previous-s3cret\n');
    recipe(`step('copy', function() host:copy_to('settings', 'settings') end)`);
    const planned = await plan(project, 'r.lua');
    assert.equal(planned.code, 4, planned.output);
    assert.doesNotMatch(planned.output, /s3cret/);
  });

  await t.test('a source that a skipped call would fill is not certainly unchanged', async () => {
    recipe(`step('copy', function()
      local directory = fs.temp()
      process.run { 'touch', directory .. '/built', idempotent = true }
      host:copy_to(directory, 'site')
      host:copy_to('site/a b.txt', 'w', { mode = '0640' })
    end)`);
    const planned = await plan(project, 'r.lua');
    assert.deepEqual(planned.verdicts, ['unknown', 'unknown', 'unchanged'], planned.output);
    assert.equal(planned.calls[2].certain, false);
  });

  await t.test('the connection survives abandoned steps, and a tunnel is opened and closed', async () => {
    const sshPort = /Port (\d+)/.exec(project.read('config'))[1];
    recipe(`step('tunnel', function()
      local port = host:forward(${sshPort}).port
      log(process.sh { 'head -c 3 </dev/tcp/127.0.0.1/' .. port, reads = true }.text .. ' at ' .. port)
    end)
    for index = 1, 10 do
      step('abandoned ' .. index, function()
        host:read 'w/public'
        pcall(function() return pairs(host:run { 'touch', 'forbidden' }) end)
      end)
    end
    step('read', function() log(host:read 'w/public') end)`);
    const planned = await plan(project, 'r.lua', '--verbose');
    assert.equal(planned.steps.filter((step) => step.state === 'abandoned').length, 10, planned.output);
    assert.equal(planned.calls[0].text, 'on server: touch forbidden');
    const logs = planned.items.filter((item) => item.type === 'log').map((item) => item.text).join('\n');
    assert.match(logs, /three/);
    const port = /SSH at (\d+)/.exec(logs)[1];
    const isClosed = async () => (await project.start('bash', '-c', `: </dev/tcp/127.0.0.1/${port}`).ended).code !== 0;
    await waitUntil(isClosed, { seconds: 2 });
    assert.ok(!project.exists('home/forbidden'));
    assert.equal(await sessions(), '');
  });
});
