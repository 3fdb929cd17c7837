// The output of commands and the destinations of files, with a real sshd. Needs root.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Project } from '../../support/project.mjs';
import { startHost } from './planning.mjs';

test('results of ssh calls', async (t) => {
  const project = new Project(t, { TOKEN: 's3cret-value' });
  await startHost(project);
  project.install('sudo', 'shift 2; exec "$@"');
  async function run(body, { code = 0, command = 'run' } = {}) {
    project.write('r.lua', `local host, token = require('ssh').host 'server', secret('token', { env = 'TOKEN' })
      step('it', { timeout = '40s' }, function() ${body} end)`);
    return (await project.exits(code, command, ...(command === 'run' ? ['--fresh'] : []), 'r.lua')).replace(/\s+/g, ' ');
  }

  for (const effect of ['', 'idempotent = true', 'reads = true']) {
    await t.test(`a program that opens /dev/stdout loses no output with { ${effect} }`, async () => {
      project.write('home/print', '#!/bin/sh\necho one; echo two >/dev/stdout; echo a >&2; echo b >/dev/stderr\n', 0o755);
      await run(`local result = host:run { './print', ${effect} }
        assert(result.stdout == 'one\\ntwo\\n' and result.stderr == 'a\\nb\\n', result.stdout .. result.stderr)
        result = host:run { './print', stdout_file = 'out', ${effect} }
        assert(result.stderr == 'a\\nb\\n', result.stderr)`);
      assert.equal(project.read('out'), 'one\ntwo\n');
    });
  }

  for (const effect of ['', 'idempotent = true', "idempotent = true, env = { A = 'b' }"]) {
    await t.test(`a background process does not block a command with { ${effect} }, and can still print`, async () => {
      project.write('home/daemon', 'timeout 60 sh -c "until [ -e go ]; do sleep 0.1; done"; echo late && touch printed\n');
      await project.sh('rm -f home/go home/printed');
      await run(`assert(host:sh { 'echo started; cd . && nohup sh daemon &', ${effect} }.text == 'started')`);
      await project.sh('touch home/go; timeout 20 sh -c "until [ -e home/printed ]; do sleep 0.1; done"');
    });
  }

  await t.test('the host keeps no output of an idempotent command, and never stores a kept secret', async () => {
    await run(`local search = 'cat .local/state/runbook/*/*.out'
      assert(host:sh { 'seq 100000; exit 3', idempotent = true, expect = { 0, 3 } }.stdout:find '\\n100000\\n$')
      assert(host:sh { search, reads = true }.stdout == '')
      host:sh { 'echo generated-value; sleep 0.3; ' .. search .. ' >seen', idempotent = true, keep = 'kept' }`);
    assert.equal(project.read('home/seen'), '');
  });

  await t.test('a destination with a trailing slash is a directory', async () => {
    for (const name of ['a.conf', 'b.conf']) project.write(name, name);
    assert.match(await run("host:copy_to('a.conf', 'conf/')", { command: 'plan' }), /creates conf\/a.conf/);
    await run(`host:copy_to('a.conf', 'conf/') host:copy_to('b.conf', 'conf/')
      host:copy_from('conf/a.conf', 'backups/') host:copy_from('conf/b.conf', 'backups/')`);
    assert.equal(await project.sh('cat home/conf/* backups/*'), 'a.confb.conf'.repeat(2));
    await run("host:copy_to('b.conf', 'conf/a.conf/')", { code: 1 });
    assert.match(await run("host:write('new/', 'text')", { code: 1 }), /new is a folder/);
    assert.deepEqual([project.read('home/conf/a.conf'), project.exists('home/new')], ['a.conf', false]);
  });

  await t.test('a new file with a secret is private, and needs a mode with sudo', async () => {
    for (const command of ['plan', 'run']) {
      assert.match(await run("host:write('etc/app.env', token, { sudo = true })", { code: 1, command }), /needs the mode option/);
    }
    assert.ok(!project.exists('home/etc'));
    await run(`host:write('private', 'TOKEN=' .. token) host:write('public', 'text', { sudo = true })
      host:write('shared', token, { sudo = true, mode = '0640' }) host:write('shared', token .. '2', { sudo = true })`);
    assert.equal(await project.sh('cd home; echo $(stat -c %a private public shared)'), '600 644 640');
  });
});
